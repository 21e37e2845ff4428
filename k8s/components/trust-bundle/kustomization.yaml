# After tls or sidecar-tls: the daemons trust the authorities in ca.crt of the ConfigMap nexusd-trust, instead of the one that cert-manager
# writes into their Secret. An authority can then get a new key. See docs/operating/security.md#a-new-authority-with-cert-manager.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target: {kind: ConfigMap, name: nexusd-config|nexusd-sidecar-config}
    patch: |-
      apiVersion: v1
      kind: ConfigMap
      metadata: {name: any}
      data:
        NEXUSD_TLS_CA: /etc/nexusd-trust/ca.crt
  - target: {kind: ConfigMap, name: nexusd-bridge-config}
    patch: |-
      apiVersion: v1
      kind: ConfigMap
      metadata: {name: any}
      data:
        NEXUSD_DAEMON_CA: /etc/nexusd-trust/ca.crt
  - target: {kind: StatefulSet|DaemonSet, name: nexusd|nexusd-host}
    patch: |-
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: {name: any}
      spec:
        template:
          spec:
            containers:
              - name: nexusd
                volumeMounts:
                  - {name: nexusd-trust, mountPath: /etc/nexusd-trust, readOnly: true}
            volumes:
              - name: nexusd-trust
                configMap: {name: nexusd-trust}
  - target: {kind: Deployment|StatefulSet|DaemonSet|Job, labelSelector: nexusd.io/sidecar=true}
    patch: |-
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: {name: any}
      spec:
        template:
          spec:
            initContainers:
              - name: nexusd
                volumeMounts:
                  - {name: nexusd-trust, mountPath: /etc/nexusd-trust, readOnly: true}
            volumes:
              - name: nexusd-trust
                configMap: {name: nexusd-trust}
  - target: {kind: Deployment, name: nexusd-bridge}
    patch: |-
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: {name: any}
      spec:
        template:
          spec:
            containers:
              - name: bridge
                volumeMounts:
                  - {name: nexusd-trust, mountPath: /etc/nexusd-trust, readOnly: true}
            volumes:
              - name: nexusd-trust
                configMap: {name: nexusd-trust}
