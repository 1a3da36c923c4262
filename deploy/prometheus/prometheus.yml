# Needs "admin_host": "0.0.0.0" and an "admin_token" in the nodes' cluster.json: see docs/operating/monitoring.md#alerts.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files: [alerts.yml]

alerting:
  alertmanagers:
    - static_configs:
        - targets: ["127.0.0.1:9093"]

scrape_configs:
  - job_name: roost
    authorization:
      credentials_file: roost-admin-token
    static_configs:
      - targets: ["10.0.0.1:9001", "10.0.0.2:9001", "10.0.0.3:9001"]
        labels: {cluster: chat}
