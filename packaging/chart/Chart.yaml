apiVersion: v2
name: tocsin
description: An event-sourced, fault-tolerant alerter for people who run Graphite or Prometheus.
type: application
keywords: [alerting, alertmanager, graphite, prometheus]
# `npm run package` sets both to the version of package.json.
version: 0.0.0
appVersion: 0.0.0
