# Scrapes a cluster with two replicas of each service, each started with --metrics 0.0.0.0:9090. Mount this directory at
# /etc/prometheus. The alerts require each job to be named after its service.
#
# NATS is not scraped, because its monitoring port serves JSON and would need an exporter. The gateways report whether writes
# succeed, how many NATS servers are in sync, and how much room the log has left.
global:
  scrape_interval: 15s
  scrape_timeout: 5s
  evaluation_interval: 15s

rule_files: [alerts.yml]

scrape_configs:
  - job_name: gateway
    static_configs: [{targets: ["gateway-1:9090", "gateway-2:9090"]}]
  - job_name: tap
    static_configs: [{targets: ["tap-1:9090", "tap-2:9090"]}]
  - job_name: rewards
    static_configs: [{targets: ["rewards-1:9090", "rewards-2:9090"]}]
  - job_name: steps
    static_configs: [{targets: ["steps-1:9090", "steps-2:9090"]}]
