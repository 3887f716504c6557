apiVersion: 1
providers:
  - name: Graticule
    folder: Graticule
    type: file
    options: {path: /etc/grafana/dashboards}
