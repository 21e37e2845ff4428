# kubectl apply -k k8s/overlays/static
# Uses a static list of peers instead of looking up the headless Service: nexusd-<i>.nexusd-headless for each i below the number of
# replicas. Scaling changes the environment of the pods and therefore restarts them, one at a time.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../base
patches:
  - path: configmap.yaml
  - path: statefulset.yaml
# The number of pods is set in spec.replicas only.
replacements:
  - source:
      kind: StatefulSet
      name: nexusd
      fieldPath: spec.replicas
    targets:
      - select:
          kind: StatefulSet
          name: nexusd
        fieldPaths:
          - spec.template.spec.containers.[name=nexusd].env.[name=REPLICA_COUNT].value
