# After the component bridge, beside an overlay that has TLS already. The component tls includes it.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target: {kind: ConfigMap, name: nexusd-bridge-config}
    patch: |-
      apiVersion: v1
      kind: ConfigMap
      metadata: {name: any}
      data:
        NEXUSD_DAEMON_CA: /etc/nexusd-ca/ca.crt
  - target: {kind: Deployment, name: nexusd-bridge}
    patch: |-
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: any}
      spec:
        template:
          spec:
            containers:
              - name: bridge
                volumeMounts:
                  - {name: nexusd-ca, mountPath: /etc/nexusd-ca, readOnly: true}
            volumes:
              - name: nexusd-ca
                secret: {secretName: nexusd-tls, items: [{key: ca.crt, path: ca.crt}]}
