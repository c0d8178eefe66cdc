apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: evenkeel-state
  labels: {app.kubernetes.io/name: evenkeel}
spec:
  # Add storageClassName if your cluster has no default StorageClass.
  accessModes: [ReadWriteOnce]
  resources:
    requests: {storage: 1Gi}
