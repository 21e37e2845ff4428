# The servers of the production example, while sidecars without TLS remain. See docs/operating/security.md#securing-a-running-mesh.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../production
components:
  - ../../../components/tls-optional
