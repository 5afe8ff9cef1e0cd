#!/bin/sh
#SBATCH --job-name=swarm
#SBATCH --array=1-8
#SBATCH --requeue
# Plays random runs as a Slurm job array, with one shard per task:
#   sbatch --wait swarm.slurm FOLDER [OPTIONS OF consensus-lab swarm]
#   consensus-lab swarm --merge FOLDER/*.json
# To rerun one shard, use consensus-lab swarm --json --shard 3/8. sbatch --array=3 would play all seeds.
set -u
folder=$1
shift
# Exit status 1 means that the shard has a failing run; the job itself succeeded.
consensus-lab swarm --json --every-run "$@" > "$folder/$SLURM_ARRAY_TASK_ID.json" || [ $? -eq 1 ]
