# Distributes the runs of each night over eight pods. Push the image of the Dockerfile to a registry
# that your nodes use, and replace REGISTRY below. Each job writes to /results/JOB-SEED; delete the
# folders that you no longer need. After a job, mount the volume in a pod and run:
#   raft-stress merge /results/JOB-SEED/shard-* --junit junit.xml
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: raft-results
spec:
  # Pods on several nodes write to the volume: this needs a storage class such as NFS or CephFS. On
  # a cluster with one node, ReadWriteOnce is enough.
  accessModes: [ReadWriteMany]
  resources: { requests: { storage: 1Gi } }
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: raft-nightly
spec:
  schedule: "17 2 * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      completions: 8
      parallelism: 8
      completionMode: Indexed
      # A restarted pod continues its shard. Do not restart pods after these exit statuses:
      # they report failed runs or a wrong command.
      backoffLimitPerIndex: 3
      podFailurePolicy:
        rules:
          - action: FailIndex
            onExitCodes: { operator: In, values: [1, 2, 3, 4] }
      template:
        spec:
          restartPolicy: Never
          containers:
            - name: raft-stress
              image: REGISTRY/raft-stress:latest
              command: ["/bin/sh", "-c"]
              # Each job has its own seed and folder, and a restarted pod gets the same ones.
              env:
                - name: JOB_NAME
                  valueFrom:
                    fieldRef: { fieldPath: "metadata.labels['batch.kubernetes.io/job-name']" }
                - name: JOB_UID
                  valueFrom:
                    fieldRef: { fieldPath: "metadata.labels['batch.kubernetes.io/controller-uid']" }
              # Kubernetes counts from 0, and --shard from 1. With exec, raft-stress receives the
              # signal that stops the pod, and records its runs.
              args:
                - >-
                  exec raft-stress 2A 2B 2C 2D 2X --raft /code/raft.ts -n 20000 -p 4
                  --max-logs 20 --seed "${JOB_UID%%-*}" --shard "$((JOB_COMPLETION_INDEX + 1))/8"
                  --resume "/results/$JOB_NAME-${JOB_UID%%-*}/shard-$JOB_COMPLETION_INDEX"
              resources:
                requests: { cpu: "4", memory: 2Gi }
              volumeMounts:
                - { name: results, mountPath: /results }
          volumes:
            - name: results
              persistentVolumeClaim: { claimName: raft-results }
