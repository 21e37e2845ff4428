# The certificate authority of the mesh, which only this namespace uses.
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: nexusd-selfsigned
  namespace: nexusd
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: nexusd-ca
  namespace: nexusd
spec:
  isCA: true
  commonName: nexusd-ca
  secretName: nexusd-ca
  duration: 87600h
  privateKey:
    algorithm: ECDSA
    size: 256
    # With a new key, renewed and older certificates would not trust each other. docs/operating/security.md#a-new-authority-with-cert-manager has the steps for one.
    rotationPolicy: Never
  issuerRef:
    name: nexusd-selfsigned
    kind: Issuer
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: nexusd-ca
  namespace: nexusd
spec:
  ca:
    secretName: nexusd-ca
---
# One certificate for all pods. The daemons verify its names, not the addresses of the pods.
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: nexusd
  namespace: nexusd
spec:
  secretName: nexusd-tls
  duration: 2160h
  renewBefore: 720h
  dnsNames:
    # All Services of the namespace, whatever their prefix.
    - '*.nexusd.svc'
    - '*.nexusd.svc.cluster.local'
    - '*.nexusd-headless.nexusd.svc.cluster.local'
    - nexusd-0.nexusd-headless
    - nexusd-lb
    - nexusd-lb.nexusd
    - localhost
  uris:
    - spiffe://nexusd.local/default/node/nexusd
  usages: ["digital signature", "server auth", "client auth"]
  privateKey:
    algorithm: ECDSA
    size: 256
    encoding: PKCS8
    rotationPolicy: Always
  issuerRef:
    name: nexusd-ca
    kind: Issuer
