# Input of `promtool test rules`. The installation is healthy for 30 minutes, and then everything fails.
rule_files: [../../../deploy/prometheus-rules.yml]
tests:
  - interval: 1m
    input_series:
      - { series: 'up{job="slipway-worker"}', values: 1x30 0x30 }
      - { series: 'up{job="temporal"}', values: 1x30 0x30 }
      - { series: 'temporal_num_pollers{task_queue="slipway-11"}', values: 5x30 0x30 }
      - { series: 'temporal_num_pollers{task_queue="slipway-host-local"}', values: 5x30 stale }
      - { series: slipway_operations_blocked, values: 0x30 1x30 }
      - { series: slipway_clusters_unhealthy, values: 0x30 1x30 }
      - { series: 'slipway_notices{outcome="failed"}', values: _x55 1x5 }
      - { series: 'temporal_workflow_task_execution_failed{workflow_type="clusterWorkflow"}', values: 1x30 2+1x30 }
      - { series: 'temporal_workflow_task_schedule_to_start_latency_bucket{le="100"}', values: 0+9x30 270x30 }
      - { series: 'temporal_workflow_task_schedule_to_start_latency_bucket{le="5000"}', values: 0+9x61 }
      - { series: 'temporal_workflow_task_schedule_to_start_latency_bucket{le="+Inf"}', values: 0+9x61 }
      - { series: 'persistence_latency_bucket{job="temporal", le="0.01"}', values: 0+9x30 270x30 }
      - { series: 'persistence_latency_bucket{job="temporal", le="1"}', values: 0+9x61 }
      - { series: 'persistence_latency_bucket{job="temporal", le="+Inf"}', values: 0+9x61 }
    promql_expr_test:
      - { expr: ALERTS, eval_time: 30m, exp_samples: [] }
      - { expr: 'count(group by (alertname) (ALERTS{alertstate="firing"}))', eval_time: 60m, exp_samples: [{ labels: '{}', value: 10 }] }
