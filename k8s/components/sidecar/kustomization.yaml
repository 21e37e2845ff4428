# Adds a daemon to the pods of every Deployment, StatefulSet, DaemonSet and Job with the label nexusd.io/sidecar: "true", see
# docs/operating/kubernetes.md#sidecars. In the kustomization of the application:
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
  # Kubernetes refuses the policy in pods that never restart.
  - target: {kind: Job, labelSelector: nexusd.io/sidecar=true}
    patch: |-
      apiVersion: batch/v1
      kind: Job
      metadata: {name: any}
      spec:
        template:
          spec:
            initContainers:
              - {name: nexusd, resizePolicy: null}
