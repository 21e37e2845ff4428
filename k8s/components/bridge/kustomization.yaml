# A bridge between the mesh and engines that store messages, see docs/operating/bridges.md. To add it to an overlay:
#   components: [../k8s/components/bridge]
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - configmap.yaml
  - service.yaml
  - deployment.yaml
  - networkpolicy.yaml
