# After tls or sidecar-tls, while a running mesh changes to TLS: it still accepts nodes and applications without TLS and credentials.
# That protects nothing, so remove it afterwards. See docs/operating/security.md#securing-a-running-mesh.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target: {kind: ConfigMap, name: nexusd-config}
    patch: |-
      apiVersion: v1
      kind: ConfigMap
      metadata: {name: any}
      data:
        NEXUSD_MESH_TLS_MODE: optional
        NEXUSD_APP_TLS_MODE: optional
        NEXUSD_AUTH_REQUIRED: "false"
  - target: {kind: ConfigMap, name: nexusd-sidecar-config}
    patch: |-
      apiVersion: v1
      kind: ConfigMap
      metadata: {name: any}
      data:
        NEXUSD_MESH_TLS_MODE: optional
