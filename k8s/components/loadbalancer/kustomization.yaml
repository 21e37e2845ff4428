# Opens nexusd-lb to clients outside the cluster. Require credentials first, or patch loadBalancerSourceRanges.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target: {kind: Service, name: nexusd-lb}
    patch: |-
      - {op: replace, path: /spec/type, value: LoadBalancer}
  # A policy cannot tell those clients from pods, so the application port admits all.
  - target: {kind: NetworkPolicy, name: nexusd}
    patch: |-
      - {op: remove, path: /spec/ingress/1/from}
