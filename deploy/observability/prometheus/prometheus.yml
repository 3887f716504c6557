global:
  scrape_interval: 15s
  evaluation_interval: 15s
rule_files: [alerts.yml]
scrape_configs:
  - job_name: graticule
    dns_sd_configs:
      - {names: [graticule-metrics], type: A, port: 2004}
