# The objects of every installation. Overlays are based on this directory.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: nexusd
labels:
  - pairs:
      app.kubernetes.io/name: nexusd
      app.kubernetes.io/part-of: nexusd
  # Also in selectors, to distinguish the pods of several installations in one namespace.
  - includeSelectors: true
    pairs:
      app.kubernetes.io/instance: nexusd
resources:
  - namespace.yaml
  - serviceaccount.yaml
  - configmap.yaml
  - services.yaml
  - seeds.yaml
  - statefulset.yaml
  - poddisruptionbudget.yaml
  - networkpolicy.yaml
# Kubernetes refuses any change of a template of claims, so it gets no labels. Unlike a patch, a transformer runs after the labels are added.
transformers:
  - |-
    apiVersion: builtin
    kind: PatchTransformer
    metadata: {name: claims}
    target: {kind: StatefulSet}
    patch: '[{"op": "remove", "path": "/spec/volumeClaimTemplates/0/metadata/labels"}]'
