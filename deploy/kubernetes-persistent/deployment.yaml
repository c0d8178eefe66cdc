apiVersion: apps/v1
kind: Deployment
metadata:
  name: evenkeel
spec:
  # Two pods cannot use the same state file.
  strategy: {type: Recreate, rollingUpdate: null}
  minReadySeconds: null
  template:
    spec:
      # Remove this on OpenShift, which chooses the group itself.
      securityContext: {fsGroup: 65532}
      containers:
        - name: evenkeel
          env:
            - {name: EVENKEEL_STATE_EPHEMERAL_DIR, $patch: delete}
      volumes:
        - name: state
          emptyDir: null
          persistentVolumeClaim: {claimName: evenkeel-state}
