# Has trust-manager copy ca.crt of the ConfigMap nexusd-authorities, in its own namespace, to the ConfigMap nexusd-trust of each namespace
# with the label. The component trust-bundle mounts it. See docs/operating/security.md#a-new-authority-with-cert-manager.
apiVersion: trust.cert-manager.io/v1alpha1
kind: Bundle
metadata:
  name: nexusd-trust
spec:
  sources:
    # Not the Secret of the issuer, whose next key would replace the present one everywhere at once.
    - configMap: {name: nexusd-authorities, key: ca.crt}
  target:
    configMap: {key: ca.crt}
    namespaceSelector:
      matchLabels:
        nexusd.io/mesh: nexusd
