apiVersion: v1
kind: Namespace
metadata:
  name: shop
  labels:
    # Sidecars of this namespace may join the mesh.
    nexusd.io/mesh: nexusd
