#!/bin/sh
# A sweep on all processors of one machine, by GNU parallel:
#   sh parallel.sh FOLDER [OPTIONS OF consensus-lab sweep]
# PARTS says into how many parts it is cut. Called again, it does what was not finished and leaves the rest.
set -u
folder=$1
shift
mkdir -p "$folder"
parts=${PARTS:-$(nproc)}
# --quote passes each argument on as it is, also a folder with a space in its name.
seq "$parts" | parallel --joblog "$folder/log" --resume-failed --quote sh -c \
  'shard=$1 file=$2; shift 2; consensus-lab sweep --json --shard "$shard" "$@" > "$file" || [ $? -eq 1 ]' \
  sh "{}/$parts" "$folder/{}.json" "$@"
consensus-lab merge "$folder"/*.json
