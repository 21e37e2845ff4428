# Scales the Deployment mailer with the jobs of the group mail, down to zero. See docs/operating/kubernetes.md#scaling-from-zero.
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
      metadata:
        url: http://nexusd-headless.nexusd.svc:9090/api/v1/groups/load?group=mail
        valueLocation: work
        # Jobs for each replica.
        targetValue: "50"
