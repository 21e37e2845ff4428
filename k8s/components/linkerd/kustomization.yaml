# Lets links, probes and scrapes bypass the proxy of Linkerd, see docs/operating/kubernetes.md#service-meshes-and-openshift. For the mesh and for applications with sidecars.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target: {kind: StatefulSet|DaemonSet, name: nexusd|nexusd-host}
    path: pod.yaml
  - target: {kind: Deployment|StatefulSet|DaemonSet|Job, labelSelector: nexusd.io/sidecar=true}
    path: pod.yaml
  # The proxy calls its control plane.
  - target: {kind: NetworkPolicy, name: nexusd}
    patch: |-
      - {op: add, path: /spec/egress/-, value: {to: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: linkerd}}}]}}
