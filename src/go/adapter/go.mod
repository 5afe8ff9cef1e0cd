module consensuslab/adapter

go 1.24
