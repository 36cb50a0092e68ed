# The configuration of the Prometheus in compose.yaml. The alert rules expect these job names.
global:
  scrape_interval: 5s
  evaluation_interval: 15s
rule_files: [alerts.yaml]
scrape_configs:
  - job_name: pawl
    static_configs: [{ targets: ['n1:4779', 'n2:4779', 'n3:4779'] }]
  - job_name: pawl-gateway
    static_configs: [{ targets: ['gateway:4780'] }]
  - job_name: pawl-stats
    static_configs: [{ targets: ['stats:4781'] }]
