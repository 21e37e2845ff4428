# The shop with a daemon in each pod. The mesh of k8s/base must be running.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: shop
resources:
  - namespace.yaml
  - orders.yaml
  - pricing.yaml
  - billing.yaml
  - display.yaml
  - sensor.yaml
components:
  - ../../../k8s/components/sidecar
