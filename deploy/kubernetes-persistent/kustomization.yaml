# ../kubernetes with a volume for the state: kubectl apply -k deploy/kubernetes-persistent
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: monitoring
resources:
  - ../kubernetes
  - persistentvolumeclaim.yaml
patches:
  - path: deployment.yaml
