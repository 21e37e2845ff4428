# Gives each pod a claim for its data directory, see docs/operating/kubernetes.md. To add it to an overlay:
#   components: [../k8s/components/data]
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - path: statefulset.yaml
