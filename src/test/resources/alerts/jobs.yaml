# For `promtool test rules`.
rule_files: [../../../../deploy/prometheus/nexusd-alerts.yaml]
tests:
  - name: workers on another node, and old failed jobs
    interval: 1m
    input_series:
      - {series: 'nexusd_jobs_waiting{group="w",instance="a"}', values: 9x30}
      - {series: 'nexusd_jobs_oldest_age_seconds{group="w",instance="a"}', values: 5x30}
      - {series: 'nexusd_jobs_workers{group="w",instance="a"}', values: 0x30}
      - {series: 'nexusd_jobs_workers{group="w",instance="b"}', values: 1x30}
      - {series: 'nexusd_jobs_failed{group="w",instance="a"}', values: 3x30}
      - {series: 'nexusd_jobs_dead_letters_total{group="w",instance="a"}', values: 3x30}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: []
  - name: only delayed jobs, and no worker
    interval: 1m
    input_series:
      - {series: 'nexusd_jobs_waiting{group="w",instance="a"}', values: 0x30}
      - {series: 'nexusd_jobs_oldest_age_seconds{group="w",instance="a"}', values: 0+60x30}
      - {series: 'nexusd_jobs_workers{group="w",instance="a"}', values: 0x30}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: []
  - name: a backlog without workers
    interval: 1m
    input_series:
      - {series: 'nexusd_jobs_waiting{group="w",instance="a"}', values: 9x30}
      - {series: 'nexusd_jobs_oldest_age_seconds{group="w",instance="a"}', values: 0+60x30}
      - {series: 'nexusd_jobs_workers{group="w",instance="a"}', values: 0x30}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="NexusdJobsOld"}', value: 1}
          - {labels: '{alertname="NexusdJobsWithoutWorkers"}', value: 1}
  - name: a forgotten pause
    interval: 1m
    input_series:
      - {series: 'nexusd_jobs_waiting{group="w",instance="a"}', values: 9x70}
      - {series: 'nexusd_jobs_oldest_age_seconds{group="w",instance="a"}', values: 0+60x70}
      - {series: 'nexusd_jobs_paused_seconds{group="w",instance="a"}', values: 1+60x70}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 70m
        exp_samples:
          - {labels: '{alertname="NexusdGroupPaused"}', value: 1}
  - name: failures before the first scrape
    interval: 1m
    input_series:
      - {series: 'nexusd_jobs_failed{group="w",instance="a"}', values: 3x5}
      - {series: 'nexusd_jobs_dead_letters_total{group="w",instance="a"}', values: 3x5}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="NexusdJobsFailed"}', value: 1}
  - name: failures at the limit
    interval: 1m
    input_series:
      - {series: 'nexusd_jobs_failed{group="w",instance="a"}', values: 9x30}
      - {series: 'nexusd_jobs_dead_letters_total{group="w",instance="a"}', values: 9+1x30}
      - {series: 'nexusd_jobs_lost_total{group="w",instance="a"}', values: 0+1x30}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="NexusdJobsFailed"}', value: 1}
          - {labels: '{alertname="NexusdJobsLost"}', value: 1}
