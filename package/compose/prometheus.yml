# The configuration of the Prometheus in cluster.yaml.
global:
  scrape_interval: 5s
  evaluation_interval: 5s

rule_files:
  - alerts.yml

scrape_configs:
  - job_name: odradek
    static_configs:
      - targets: ["kafka-1:9404", "kafka-2:9404", "kafka-3:9404"]
