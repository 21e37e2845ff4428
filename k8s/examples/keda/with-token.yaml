# In place of scaledobject.yaml, for a mesh with access rules. See docs/operating/kubernetes.md#scaling-from-zero.
apiVersion: keda.sh/v1alpha1
kind: TriggerAuthentication
metadata:
  name: nexusd
spec:
  secretTargetRef:
    - {parameter: token, name: nexusd-keda, key: token}
---
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata:
  name: mailer
spec:
  scaleTargetRef:
    name: mailer
  minReplicaCount: 0
  maxReplicaCount: 20
  pollingInterval: 10
  triggers:
    - type: metrics-api
      authenticationRef:
        name: nexusd
      metadata:
        authMode: bearer
        url: https://nexusd-headless.nexusd.svc:9090/api/v1/groups/load?group=mail
        valueLocation: work
        # Jobs for each replica.
        targetValue: "50"
