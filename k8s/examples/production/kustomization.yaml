# Three servers with volumes in different zones, TLS, access rules and monitoring. values.yaml is the same for Helm.
# See docs/operating/kubernetes.md#production.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../base
components:
  - ../../components/monitoring
  - ../../components/tls
  - ../../components/zones
patches:
  - target: {kind: ConfigMap, name: nexusd-config}
    patch: |-
      apiVersion: v1
      kind: ConfigMap
      metadata: {name: any}
      data:
        NEXUSD_AUTH_REQUIRED: "true"
        NEXUSD_AUTH_TOKENS: /etc/nexusd-access/tokens.yaml
        NEXUSD_ACL_FILE: /etc/nexusd-access/acl.yaml
        NEXUSD_ADMIN_HOST_NAMES: nexusd-headless.nexusd.svc
        # Their names are visible in /metrics, of which the servers warn.
        NEXUSD_JOBS_GROUPS: billing/orders/placed,repair/failed/orders,reminders/reminders/due
        NEXUSD_JOBS_MIN_COPIES: "2"
  # A host that lacks memory first evicts the pods that exceed their request.
  - target: {kind: StatefulSet, name: nexusd}
    patch: |-
      - {op: replace, path: /spec/template/spec/containers/0/resources/requests/memory, value: 512Mi}
