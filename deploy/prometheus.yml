# Scrapes the workers and the Temporal server of docker-compose.yml. The rules and the dashboard use these job names.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files: [prometheus-rules.yml]

scrape_configs:
  - job_name: slipway-worker
    static_configs:
      - targets: ['127.0.0.1:9464', '127.0.0.1:9465']
  - job_name: temporal
    static_configs:
      - targets: ['127.0.0.1:9466']
