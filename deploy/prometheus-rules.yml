# Alerts for one installation of Slipway. Workers report times in milliseconds, Temporal's server in seconds.
groups:
  - name: slipway
    rules:
      - alert: SlipwayNoWorker
        expr: absent(temporal_num_pollers{task_queue=~"slipway-[0-9]+"} > 0)
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: No worker polls Temporal. Clusters keep serving, but nothing remediates, scales or backs them up.
      - alert: SlipwayHostWithoutWorker
        expr: |
          group by (task_queue) (max_over_time(temporal_num_pollers{task_queue=~"slipway-host-.+", task_queue!~".+-machines"}[1d]))
            unless sum by (task_queue) (temporal_num_pollers) > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: No worker polls {{ $labels.task_queue }}. The clusters of that host wait.
      - alert: SlipwayWorkerDown
        expr: up{job="slipway-worker"} == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Worker {{ $labels.instance }} does not answer. Read its log.
      - alert: SlipwayOperationBlocked
        expr: max(slipway_operations_blocked) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Operations of {{ $value }} clusters wait for a decision. Run "slipway get operations --blocked".
      - alert: SlipwayClusterUnhealthy
        expr: max(slipway_clusters_unhealthy) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value }} clusters are not healthy. Run "slipway get clusters".'
      - alert: SlipwayNoticesFail
        # A counter appears with the value 1, which increase() does not count.
        expr: |
          increase(slipway_notices{outcome="failed"}[15m]) > 0
            or (slipway_notices{outcome="failed"} unless slipway_notices offset 15m)
        labels: { severity: warning }
        annotations:
          summary: Worker {{ $labels.instance }} could not deliver a notice. Check SLIPWAY_WEBHOOK_URL.
      - alert: SlipwayWorkflowTasksFail
        expr: sum by (workflow_type) (rate(temporal_workflow_task_execution_failed[15m])) > 0
        for: 20m
        labels: { severity: critical }
        annotations:
          summary: Workflows of type {{ $labels.workflow_type }} fail repeatedly. Read the workers' logs.
      - alert: SlipwayWorkersBusy
        expr: histogram_quantile(0.95, sum by (le) (rate(temporal_workflow_task_schedule_to_start_latency_bucket[5m]))) > 1000
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: Workflow tasks wait more than a second for a worker. Add a worker or CPU.
      - alert: TemporalDown
        expr: up{job="temporal"} == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: Temporal at {{ $labels.instance }} does not answer. Clusters keep serving, and their operations wait.
      - alert: TemporalDatabaseSlow
        expr: histogram_quantile(0.95, sum by (le) (rate(persistence_latency_bucket{job="temporal"}[5m]))) > 0.5
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: Temporal's database needs more than half a second for a request. Check PostgreSQL's disk and CPU.
