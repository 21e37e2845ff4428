# Adds a daemon to the pods of every Deployment, StatefulSet, DaemonSet and Job with the label nexusd.io/sidecar: "true", see
# docs/operating/sidecar.md. In the kustomization of the application:
#   components: [../k8s/components/sidecar]
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - configmap.yaml
patches:
  - path: pod.yaml
    target:
      kind: Deployment|StatefulSet|DaemonSet|Job
      labelSelector: nexusd.io/sidecar=true
