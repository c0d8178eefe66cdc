# evenkeel for one namespace, without Helm: kubectl apply -k deploy/kubernetes
# Change evenkeel.yml and, under images, newName first. With the Prometheus operator add monitoring/, too:
# kubectl apply -k deploy/kubernetes/monitoring
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: monitoring
labels:
  - pairs: {app.kubernetes.io/part-of: evenkeel}
resources:
  - serviceaccount.yaml
  - persistentvolumeclaim.yaml
  - deployment.yaml
  - service.yaml
  - networkpolicy.yaml
# Its name ends in a hash of the file: another configuration makes another pod.
configMapGenerator:
  - name: evenkeel
    files: [evenkeel.yml]
images:
  - name: ghcr.io/evenkeel/evenkeel
    newName: registry.example.org/evenkeel # the image that you built and pushed
    newTag: 0.12.0
