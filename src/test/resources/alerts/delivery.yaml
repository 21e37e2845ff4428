# For `promtool test rules`.
rule_files: [../../../../deploy/prometheus/nexusd-alerts.yaml]
tests:
  - name: a healthy node with an old gap
    interval: 1m
    input_series:
      - {series: 'nexusd_messages_dropped_total{reason="superseded"}', values: 0+9000x8}
      - {series: 'nexusd_messages_dropped_total{reason="purged"}', values: 0+9000x8}
      - {series: 'nexusd_messages_dropped_total{reason="dead_lettered"}', values: 0+1x8}
      - {series: 'nexusd_gaps_total{reason="evicted"}', values: 1x8}
      - {series: 'nexusd_uptime_seconds', values: 9000+60x8}
      - {series: 'nexusd_origin_log_covered_seconds', values: 30x8}
      - {series: 'nexusd_jobs_bytes', values: 50x8}
      - {series: 'nexusd_jobs_limit_bytes', values: 100x8}
      - {series: 'nexusd_jobs_copies', values: 2x8}
      - {series: 'nexusd_data_bytes', values: 37x8}
      - {series: 'nexusd_data_stalled', values: 0x8}
      - {series: 'nexusd_data_slow', values: 1x3 0x4}
      - {series: 'nexusd_durable_oldest_age_seconds', values: 300x8}
      - {series: 'nexusd_data_max_bytes', values: 100x8}
      - {series: 'nexusd_data_refusing', values: 1x3 0x4}
      - {series: 'nexusd_memory_committed_ratio', values: 0.8x8}
      - {series: 'nexusd_memory_pressure_total{action="dropped"}', values: 7x8}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples: []
  - name: a lone node without jobs
    interval: 1m
    input_series:
      - {series: 'nexusd_jobs_bytes', values: 0x8}
      - {series: 'nexusd_data_bytes', values: 0x8}
      - {series: 'nexusd_data_max_bytes', values: 0x8}
      - {series: 'nexusd_jobs_copies', values: 1x8}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples: []
  - name: a queue that is full of a few large messages
    interval: 1m
    input_series:
      - {series: 'nexusd_subscriber_queue_fill_ratio{instance="full"}', values: 0.99x8}
      - {series: 'nexusd_subscriber_queue_fill_ratio{instance="burst"}', values: 0x6 1 1}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - {labels: '{alertname="NexusdSubscriberQueueFull"}', value: 1}
  - name: a gap before the first scrape
    interval: 1m
    input_series:
      - {series: 'nexusd_gaps_total{reason="node_lost"}', values: 1x8}
      - {series: 'nexusd_uptime_seconds', values: 10+60x8}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - {labels: '{alertname="NexusdGaps"}', value: 1}
  - name: every limit is passed
    interval: 1m
    input_series:
      - {series: 'nexusd_messages_dropped_total{reason="undeliverable"}', values: 0x4 1x3}
      - {series: 'nexusd_gaps_total{reason="evicted"}', values: 0x4 1x3}
      - {series: 'nexusd_origin_log_covered_seconds', values: 29x8}
      - {series: 'nexusd_memory_committed_ratio', values: 0.81x8}
      - {series: 'nexusd_memory_pressure_total{action="dropped"}', values: 0x4 1x3}
      - {series: 'nexusd_jobs_bytes', values: 51x8}
      - {series: 'nexusd_data_bytes', values: 38x8}
      - {series: 'nexusd_data_stalled', values: 0x7 1}
      - {series: 'nexusd_data_slow', values: 0x7 1}
      - {series: 'nexusd_sessions_fill_ratio', values: 0.5x8}
      - {series: 'nexusd_retained_fill_ratio', values: 0.5x8}
      - {series: 'nexusd_retained_missing', values: 0x7 1}
      - {series: 'nexusd_durable_oldest_age_seconds', values: 301x8}
      - {series: 'nexusd_data_max_bytes', values: 100x8}
      - {series: 'nexusd_data_refusing', values: 0x6 1 0}
      - {series: 'nexusd_jobs_limit_bytes', values: 100x8}
      - {series: 'nexusd_jobs_copies', values: 1x8}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - {labels: '{alertname="NexusdGaps"}', value: 1}
          - {labels: '{alertname="NexusdOriginLogShort"}', value: 1}
          - {labels: '{alertname="NexusdMemoryNearlyCommitted"}', value: 1}
          - {labels: '{alertname="NexusdMemoryPressure"}', value: 1}
          - {labels: '{alertname="NexusdJobBacklogHigh"}', value: 1}
          - {labels: '{alertname="NexusdDataRefusing"}', value: 1}
          - {labels: '{alertname="NexusdDataNearLimit"}', value: 1}
          - {labels: '{alertname="NexusdDiskStalled"}', value: 1}
          - {labels: '{alertname="NexusdDiskSlow"}', value: 1}
          - {labels: '{alertname="NexusdSessionsHalfFull"}', value: 1}
          - {labels: '{alertname="NexusdRetainedHalfFull"}', value: 1}
          - {labels: '{alertname="NexusdRetainedMissing"}', value: 1}
          - {labels: '{alertname="NexusdDurableBehind"}', value: 1}
          - {labels: '{alertname="NexusdJobsWithoutCopy"}', value: 1}
          - {labels: '{alertname="NexusdDeadLettersLost"}', value: 1}
