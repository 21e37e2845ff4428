# The shop of the production example, with io.nexusd.k8s.cluster.app.Shop in its containers.
namespace: shop
resources: [../../../../../k8s/examples/production/shop, ledger.yaml]
replicas: [{name: sensor, count: 0}, {name: orders, count: 1}]
patches:
  - target: {kind: Deployment}
    patch: |-
      - op: replace
        path: /spec/template/spec/containers/0
        value:
          name: program
          image: nexusd:0.6.0
          command: [java, -Xmx64m, -XX:+UseSerialGC, -XX:TieredStopAtLevel=1, io.nexusd.k8s.cluster.app.Shop, $(SERVICE)]
          env:
            - {name: CLASSPATH, value: "/programs:/app/nexusd.jar"}
            - {name: SERVICE, valueFrom: {fieldRef: {fieldPath: "metadata.labels['app']"}}}
          resources: {requests: {cpu: 50m}}
          volumeMounts: [{name: programs, mountPath: /programs/io/nexusd/k8s/cluster/app}]
      - {op: add, path: /spec/template/spec/volumes/-, value: {name: programs, configMap: {name: programs}}}
      # A user as OpenShift assigns it.
      - {op: add, path: /spec/template/spec/securityContext, value: {runAsUser: 1000840000}}
  - target: {kind: Deployment, name: ledger}
    patch: '- {op: add, path: /spec/template/spec/containers/0/startupProbe, value: {tcpSocket: {port: 7000}, periodSeconds: 1, failureThreshold: 120}}'
