#!/bin/sh
# Plays random runs on all processors of one machine with GNU parallel:
#   sh parallel.sh FOLDER [OPTIONS OF consensus-lab swarm]
# PARTS sets the number of shards. A second call reruns only the shards that did not finish.
set -u
folder=$1
shift
mkdir -p "$folder"
parts=${PARTS:-$(nproc)}
# --quote passes each argument unchanged, even a folder name that contains spaces.
seq "$parts" | parallel --joblog "$folder/log" --resume-failed --quote sh -c \
  'shard=$1 file=$2; shift 2; consensus-lab swarm --json --shard "$shard" "$@" > "$file" || [ $? -eq 1 ]' \
  sh "{}/$parts" "$folder/{}.json" "$@"
consensus-lab swarm --merge "$folder"/*.json
