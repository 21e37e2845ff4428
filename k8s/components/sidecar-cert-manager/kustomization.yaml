# After the component sidecar: cert-manager issues and renews a sidecar certificate for the mesh of overlays/sidecar-identities.
# Put your namespace into its name, see docs/operating/security.md#rights-of-sidecars.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - certificate.yaml
components:
  - ../sidecar-tls
