# TLS between nodes and for applications, with ca.crt, tls.crt and tls.key of the Secret nexusd-tls.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
components:
  - ../bridge-tls
patches:
  - target: {kind: StatefulSet|DaemonSet, name: nexusd|nexusd-host}
    path: pod.yaml
  - target: {kind: ConfigMap, name: nexusd-config}
    patch: |-
      apiVersion: v1
      kind: ConfigMap
      metadata: {name: any}
      data:
        NEXUSD_TLS_CA: /etc/nexusd-tls/ca.crt
        NEXUSD_TLS_CERT: /etc/nexusd-tls/tls.crt
        NEXUSD_TLS_KEY: /etc/nexusd-tls/tls.key
        NEXUSD_MESH_TLS_MODE: required
        NEXUSD_MESH_TLS_PEERS: spiffe://nexusd.local/*/node/*,spiffe://nexusd.local/*/sidecar/*
        NEXUSD_APP_TLS_MODE: required
        # Callers with a token need TLS; Prometheus does not.
        NEXUSD_ADMIN_TLS_MODE: optional
  - target: {kind: Service, name: nexusd-headless}
    patch: |-
      - {op: remove, path: /spec/ports/1/appProtocol}
