# Plays random runs as a Kubernetes Indexed Job. The image needs consensus-lab on its PATH, and all pods write to one volume.
#   kubectl apply -f swarm.yaml && kubectl wait --for=condition=complete job/swarm
#   consensus-lab swarm --merge /where/the/volume/is/*.json
apiVersion: batch/v1
kind: Job
metadata:
  name: swarm
spec:
  completionMode: Indexed
  completions: 8
  parallelism: 8
  template:
    spec:
      restartPolicy: OnFailure
      containers:
        - name: swarm
          image: consensus-lab
          # Exit status 1 means that the shard has a failing run; the job itself succeeded.
          command: ["sh", "-c", "consensus-lab swarm --json --shard 8 > /swarm/$JOB_COMPLETION_INDEX.json || [ $? -eq 1 ]"]
          volumeMounts:
            - name: swarm
              mountPath: /swarm
      volumes:
        - name: swarm
          persistentVolumeClaim:
            claimName: swarm
