# Alert rules for NexusD. Each describes the effect and the first place to look; docs/operating/monitoring.md has the remedies.
# All daemons must be scraped under one job name. If it does not contain "nexusd", change it in NexusdDown. The targets of sidecars have
# the label mesh_role="sidecar". Bridges have a job of their own, "nexusd-bridge".
groups:
  - name: nexusd
    rules:
      - alert: NexusdDown
        expr: up{job=~".*nexusd.*", job!="nexusd-bridge"} == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} cannot be scraped"
          description: "The daemon has stopped or its admin port is unreachable; its applications may have no connection to the mesh."
      # A pod that is gone is no target any more, so NexusdDown does not fire for it. A mesh that was removed is forgotten after a day.
      - alert: NexusdAbsent
        expr: >-
          count by (job) (last_over_time(up{job="nexusd"}[1d]) or last_over_time(nexusd_mesh_peers[1d]))
          unless on (job) (up or nexusd_mesh_peers)
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "All daemons of {{ $labels.job }} have vanished"
          description: "The mesh has no pod any more, or Prometheus no longer discovers them. Check the StatefulSet and the ServiceMonitor."
      - alert: NexusdNoServer
        expr: count by (job) (up{mesh_role="sidecar"}) unless on (job) up{mesh_role!="sidecar"} == 1
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "The mesh {{ $labels.job }} has sidecars, but no server"
          description: "Jobs are refused, and new sidecars find no peers. Check the StatefulSet."
      - alert: NexusdEventLoopStuck
        expr: max_over_time(nexusd_event_loops_stuck[2m]) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }}: {{ $value }} event loops are blocked"
          description: "/livez returns 503 and names them. Take a thread dump (SIGQUIT) before the restart."
      - alert: NexusdHandlerFailures
        expr: increase(nexusd_bus_handler_failures_total[10m]) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }}: an internal handler has thrown an exception"
          description: "This is a bug in the daemon. The log has the stack trace (bus handler failed)."
      - alert: NexusdSubscriberQueueFull
        # A queue of large messages is full long before it drops one message a second.
        expr: nexusd_subscriber_queue_fill_ratio >= 0.95
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }}: the queue of a subscriber is full"
          description: "nexusd-cli MESH HEALTH names the subscriber. The limit may be that of messages or that of bytes."
      - alert: NexusdSubscriberQueuesOverflow
        expr: sum by (instance) (rate(nexusd_messages_dropped_total{reason="queue_full"}[5m])) > 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} drops {{ $value | humanize }} messages a second for slow subscribers"
          description: "/subz shows the subscriptions with full queues and their dropped messages."
      - alert: NexusdLinkOverflow
        expr: sum by (instance) (rate(nexusd_messages_dropped_total{reason="link_overflow"}[5m])) > 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} drops messages for peers whose outbound queue is full"
          description: "The link is down, or carries fewer messages than are published; the log names the peer."
      - alert: NexusdGaps
        # A gap is often reported at the start of a node, before the first scrape.
        expr: increase(nexusd_gaps_total[10m]) > 0 or (nexusd_gaps_total > 0 and on (job, instance) nexusd_uptime_seconds < 600)
        labels:
          severity: critical
        annotations:
          summary: "Subscribers of {{ $labels.instance }} have missed messages that cannot be recovered ({{ $labels.reason }})"
          description: "They were told of the gap. docs/concepts/subscriptions.md#gaps explains the reasons."
      - alert: NexusdOriginLogShort
        # 30 s is the default of history.linger-ms; change both together.
        expr: nexusd_origin_log_covered_seconds < 30
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The origin log of {{ $labels.instance }} covers only {{ $value }} s"
          description: "A subscriber of its busiest topics that is away for longer gets a gap. Raise history.log-bytes, or the memory limit if nexusd_memory_held_bytes shows that others take the room."
      - alert: NexusdMemoryNearlyCommitted
        expr: nexusd_memory_committed_ratio > 0.8
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} holds {{ $value | humanizePercentage }} of the memory from which it refuses jobs"
          description: "nexusd_memory_held_bytes shows who holds it. Start more workers, spread the clients, or raise the memory limit."
      - alert: NexusdMemoryPressure
        expr: increase(nexusd_memory_pressure_total[5m]) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is short of memory ({{ $labels.action }})"
          description: "The subscribers that hold the most lose messages or their streams, or new work is refused. See docs/operating/storage.md#memory."
      - alert: NexusdJobsOld
        expr: max by (job, group, filter) (nexusd_jobs_oldest_age_seconds and nexusd_jobs_waiting > 0) > 900 unless max by (job, group, filter) (nexusd_jobs_paused_seconds) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A job of {{ $labels.group }} has waited for {{ $value | humanizeDuration }}"
          description: "Its workers are too few or stuck. nexusd-cli JOBS LIST {{ $labels.group }} --state running shows what they do."
      - alert: NexusdJobsWithoutWorkers
        expr: sum by (job, group, filter) (nexusd_jobs_waiting) > 0 unless sum by (job, group, filter) (nexusd_jobs_workers) > 0 unless max by (job, group, filter) (nexusd_jobs_paused_seconds) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} jobs of {{ $labels.group }} wait without a worker"
          description: "Start its workers. If it was renamed, use nexusd-cli JOBS MOVE; if it is unused, GROUPS DELETE."
      - alert: NexusdJobsFailed
        expr: sum by (job, group, filter) (nexusd_jobs_failed) > 0 and (sum by (job, group, filter) (increase(nexusd_jobs_dead_letters_total[15m])) > 0 or (sum by (job, group, filter) (nexusd_jobs_failed) unless sum by (job, group, filter) (nexusd_jobs_failed offset 15m) > 0))
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.group }} has new failed jobs, {{ $value }} in all"
          description: "nexusd-cli JOBS LIST {{ $labels.group }} --state failed shows their errors, and JOBS RETRY runs them again."
      - alert: NexusdGroupPaused
        expr: max by (job, group, filter) (nexusd_jobs_paused_seconds) > 3600
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.group }} has been paused for {{ $value | humanizeDuration }}"
          description: "Its backlog grows until nexusd-cli GROUPS RESUME {{ $labels.group }}."
      - alert: NexusdJobsLost
        expr: increase(nexusd_jobs_lost_total[10m]) > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has removed confirmed jobs: {{ $labels.cause }}"
          description: "The log names the group and the remedy (jobs dropped)."
      - alert: NexusdJobBacklogHigh
        expr: nexusd_jobs_bytes / nexusd_jobs_limit_bytes > 0.5
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "The jobs of {{ $labels.instance }} use {{ $value | humanizePercentage }} of their limit"
          description: "At the limit, jobs are refused or dropped. nexusd-cli GROUPS shows which group needs more workers."
      - alert: NexusdDataRefusing
        # A full directory takes and refuses in turns, so one sample suffices.
        expr: max_over_time(nexusd_data_refusing[2m]) == 1
        labels:
          severity: critical
        annotations:
          summary: "The data directory of {{ $labels.instance }} is full or fails"
          description: "Publishes that need the disk are refused. The log has the cause; the node recovers without a restart."
      - alert: NexusdDataNearLimit
        # Half of the room that one group has.
        expr: nexusd_data_bytes / (nexusd_data_max_bytes > 0) > 0.375
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "The data of {{ $labels.instance }} uses {{ $value | humanizePercentage }} of its limit"
          description: "One group is refused from 75% of data.max-bytes. nexusd-cli GROUPS shows the backlogs."
      - alert: NexusdDiskStalled
        expr: nexusd_data_stalled == 1
        labels:
          severity: critical
        annotations:
          summary: "The disk of {{ $labels.instance }} does not answer"
          description: "Publishes that need it are refused, and other messages flow. Check the volume; the node recovers without a restart."
      - alert: NexusdDiskSlow
        expr: nexusd_data_slow == 1
        labels:
          severity: warning
        annotations:
          summary: "The disk of {{ $labels.instance }} is slow"
          description: "A sync takes half a second or more, and delays the publishes that need this disk. Check the volume and its limits."
      - alert: NexusdSessionsHalfFull
        expr: nexusd_sessions_fill_ratio >= 0.5
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "Stored sessions take {{ $value | humanizePercentage }} of the room of one session on {{ $labels.instance }}"
          description: "The publishers of a full session are refused. nexusd-cli DURABLES and nexusd-cli MQTT show which subscriber is slow or unused."
      - alert: NexusdRetainedHalfFull
        expr: nexusd_retained_fill_ratio >= 0.5
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Retained messages take {{ $value | humanizePercentage }} of their room on {{ $labels.instance }}"
          description: "New ones are refused at 100%. Clear unused topics, or raise retained.max-messages, retained.max-bytes or the memory."
      - alert: NexusdRetainedMissing
        expr: nexusd_retained_missing > 0 or increase(nexusd_retained_unstored_total[10m]) > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} could not store retained messages"
          description: "It lacks room or a server. nexusd-cli MESH HEALTH has the details."
      - alert: NexusdDurableBehind
        expr: nexusd_durable_oldest_age_seconds > 300
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "The durable subscription {{ $labels.name }} is {{ $value | humanizeDuration }} behind"
          description: "When it is full, the publishes on its topics are refused. Start its subscriber, or remove it with nexusd-cli DURABLES DELETE."
      - alert: NexusdJobsWithoutCopy
        expr: nexusd_jobs_copies == 1 and nexusd_jobs_bytes > 0 or nexusd_jobs_unreplicated > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has the only copy of its jobs"
          description: "They would be lost with the node. It has no peer that can stand by, or jobs.standby is false."
      - alert: NexusdDeadLettersLost
        expr: increase(nexusd_messages_dropped_total{reason="undeliverable"}[10m]) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has given up messages that no dead letter topic took"
          description: "The log names them (message given up, dead letter lost). Set a dead letter topic, and declare a group for it in jobs.groups."
      - alert: NexusdPeerLost
        # Every server counts the same loss, so there is one alert for the mesh. A sidecar that starts on a busy host may misjudge a peer.
        expr: max by (job) (increase(nexusd_mesh_peers_gone_total{reason="dead", mesh_role!="sidecar"}[5m])) > 0
        labels:
          severity: warning
        annotations:
          summary: "The mesh {{ $labels.job }} has lost a node"
          description: "The logs of the other nodes name it. It crashed, hangs, or is disconnected. NexusdGaps fires if subscribers cannot recover what they have missed."
      - alert: NexusdMeshSplit
        # In parts of equal size all nodes have as many peers, but none knows more than half of the nodes.
        # Nodes are scraped at different moments of a rollout, so a difference counts only if it holds for a whole minute.
        expr: >-
          max by (job) (min_over_time(nexusd_mesh_peers{state="alive"}[1m]) and nexusd_mesh_peers and nexusd_mesh_peers offset 1m)
          - min by (job) (max_over_time(nexusd_mesh_peers{state="alive"}[1m]) and nexusd_mesh_peers and nexusd_mesh_peers offset 1m) > 0
          or count by (job) (nexusd_mesh_peers{state="alive"}) >= 2 * (1 + max by (job) (nexusd_mesh_peers{state="alive"}))
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "The nodes of {{ $labels.job }} do not all know each other"
          description: "nexusd-cli MESH STATUS lists the differences: connections may fail in one direction, or a name may not resolve."
      - alert: NexusdNodesCannotReachEachOther
        # Both nodes and a server report the same pair.
        expr: max by (job, from, to) (nexusd_mesh_unreachable) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.from }} cannot reach {{ $labels.to }}"
          description: "Both reach a server, so jobs run, but subscribers miss plain messages. Allow connections between their mesh ports."
      - alert: NexusdLinksFlap
        expr: rate(nexusd_mesh_reconnects_total[10m]) * 60 > 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} loses and renews links more than once a minute"
      - alert: NexusdConfigRejected
        expr: nexusd_config_last_reload_successful == 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has not applied all of its configuration"
          description: "The file has an error, a value could not be applied, or a value needs a restart. The log and /configz say which."
      - alert: NexusdConfigDiffers
        expr: nexusd_mesh_config_differs > 0
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has another configuration than {{ $value }} of its peers"
          description: "nexusd-cli MESH CONFIG lists the keys that differ."
      - alert: NexusdSlowDelivery
        expr: histogram_quantile(0.99, sum by (instance, le) (rate(nexusd_message_latency_seconds_bucket[5m]))) > 0.5
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }}: the 99th percentile of the delivery latency is above 0.5 s"
          description: "Subscribers or links are slow, or the CPU is overloaded."
      - alert: NexusdMemoryNearLimit
        expr: sum by (instance) (jvm_memory_used_bytes{area="heap"}) / sum by (instance) (jvm_memory_max_bytes{area="heap"} > 0) > 0.9
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its heap"
          description: "Lower history.log-bytes, retained.max-bytes and the queue limits, or increase the heap."
      - alert: NexusdCertificateExpires
        # A week before the end, unless a sixth of the lifetime is left.
        expr: >-
          (nexusd_tls_certificate_expiry_timestamp_seconds > 0) - time() < 7 * 86400
          unless nexusd_tls_certificate_expiry_timestamp_seconds - time() > nexusd_tls_certificate_lifetime_seconds / 6
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }}: a certificate ({{ $labels.use }}) expires in {{ $value | humanizeDuration }}"
          description: "Replace the file; the daemon reads it without a restart. docs/operating/security.md describes the rotation."
      - alert: NexusdPlaintextLinks
        expr: nexusd_mesh_links{tls="false"} > 0 and on (instance) nexusd_mesh_links{tls="true"} > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has {{ $value }} links without TLS"
          description: "The log names the peers that do not use TLS yet. Set mesh.tls.mode to required when there is none."
      - alert: NexusdIdentityProviderDown
        expr: nexusd_jwt_keys_last_fetch_successful == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot fetch the keys of the identity provider"
          description: "The last keys stay in force, and tokens of new ones are refused. The log has the reason (jwt keys not fetched)."
      - alert: NexusdDenials
        expr: sum by (instance) (rate(nexusd_access_denied_total[5m])) > 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} denies {{ $value | humanize }} actions a second"
          description: "The log lines of the logger audit name the callers, topics and rules."
      - alert: NexusdBridgeDown
        expr: up{job="nexusd-bridge"} == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The bridge {{ $labels.instance }} cannot be scraped"
          description: "It has stopped or its admin port is unreachable. The messages of its sinks wait in the mesh, and publishes are refused when that room is full."
      - alert: NexusdBridgeRouteStopped
        expr: nexusd_bridge_route_running == 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "The route {{ $labels.route }} of the bridge {{ $labels.instance }} does not run"
          description: "/readyz has the reason. The messages of a sink wait in the mesh, and publishes are refused when that room is full."
      - alert: NexusdBridgeLosesMessages
        expr: sum by (instance, route) (increase(nexusd_bridge_dropped_total{reason!="returned"}[10m])) > 0
        labels:
          severity: warning
        annotations:
          summary: "The route {{ $labels.route }} of the bridge {{ $labels.instance }} has lost messages"
          description: "The queue of the daemon was full (queue_full), the bridge was disconnected for too long (missed), the engine removed unread records (removed), or the daemon does not take a retained message (no_room, refused)."
      - alert: NexusdBridgeSourceGap
        # A gap is often found at the start of a bridge, before the first scrape.
        expr: >-
          (increase(nexusd_bridge_gaps_total[10m]) > 0 or (nexusd_bridge_gaps_total > 0 unless nexusd_bridge_gaps_total offset 10m))
          and on (instance, route) nexusd_bridge_route_info{direction="source"}
        labels:
          severity: warning
        annotations:
          summary: "The source {{ $labels.route }} of the bridge {{ $labels.instance }} has missed records"
          description: "The engine removed records before they were read, or their topic or stream was deleted. The log of the bridge names them."
      - alert: NexusdBridgeDeadLetters
        expr: sum by (instance, route) (increase(nexusd_bridge_dead_lettered_total[10m])) > 0
        labels:
          severity: warning
        annotations:
          summary: "The route {{ $labels.route }} of the bridge {{ $labels.instance }} has written dead letters"
          description: "The other side will never accept these messages. Their headers have the reason."
