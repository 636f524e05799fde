# Alerting rules for Pinfold. Scrape all servers of a cluster in one job whose name contains "pinfold".
# The rules aggregate by job, so that a failover does not reset their timers.
groups:
  - name: pinfold
    rules:
      - record: job:pinfold_alerts:max
        expr: max by (job, source, alert) (max_over_time(pinfold_alerts[2m]))
      - record: job:pinfold_critical_alerts:max
        expr: >-
          job:pinfold_alerts:max{alert=~"not_ready|pins_unavailable|repair_suspended|pool_suspended"}
          or job:pinfold_alerts:max{source=~"members|shards"}
      - record: job:pinfold_backup_alerts:max
        expr: job:pinfold_alerts:max{source=~"backup|content_backup"}

      - alert: PinfoldCritical
        expr: job:pinfold_critical_alerts:max
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "The alert {{ $labels.source }}/{{ $labels.alert }} is firing. GET /v1/alerts has the details."
          runbook: docs/operations/monitoring.md#alerts
      - alert: PinfoldBackup
        expr: job:pinfold_backup_alerts:max
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: "The alert {{ $labels.source }}/{{ $labels.alert }} is firing. Run pinfold backup status."
          runbook: docs/operations/troubleshooting.md#a-backup-is-behind
      # This rule covers all other alerts, including those that a later release adds.
      - alert: PinfoldWarning
        expr: job:pinfold_alerts:max{source!="network"} unless job:pinfold_critical_alerts:max unless job:pinfold_backup_alerts:max
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The alert {{ $labels.source }}/{{ $labels.alert }} is firing. GET /v1/alerts has the details."
          runbook: docs/operations/monitoring.md#alerts

      # The following rules do not depend on a working leader.
      - alert: PinfoldDown
        expr: up{job=~".*pinfold.*"} == 0 or absent(up{job=~".*pinfold.*"})
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: Prometheus cannot scrape a Pinfold server, or has no job for one.
          runbook: docs/operations/troubleshooting.md#a-server-is-down-or-not-ready
      - alert: PinfoldNoLeader
        expr: max by (job) (pinfold_member_leads) == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: The cluster has no leader, and rejects writes.
          runbook: docs/operations/troubleshooting.md#there-is-no-leader
      - alert: PinfoldFollowerUnhealthy
        expr: pinfold_member_alert == 1 unless on (job, alert) job:pinfold_alerts:max{source="members"}
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A member reports the alert {{ $labels.alert }}. Run pinfold cluster status against it."
          runbook: docs/operations/high-availability.md#monitoring
      # The server has already waited for network.alert-after.
      - alert: PinfoldNetwork
        expr: pinfold_network_alert == 1
        labels: {severity: warning}
        annotations:
          summary: "A node reports the network alert {{ $labels.alert }}. Run pinfold cluster check-network."
          runbook: docs/operations/networks.md#alerts
      - alert: PinfoldCertificateExpired
        expr: pinfold_certificate_expiry_timestamp_seconds < time()
        labels: {severity: critical}
        annotations:
          summary: A certificate in use has expired.
          runbook: docs/operations/troubleshooting.md#a-certificate-has-expired
      - alert: PinfoldStoreUnreadable
        expr: pinfold_scrape_complete == 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: The server cannot read its store, so other alerts may be missing.
          runbook: docs/operations/troubleshooting.md#a-server-is-down-or-not-ready
      - alert: PinfoldEgressNotRecorded
        expr: pinfold_egress_delay_seconds > 300
        labels: {severity: warning}
        annotations:
          summary: The gateway cannot record its egress in the usage ledger.
          runbook: docs/guides/gateway-owners.md#failures
      # 501 is the correct response to a request for a feature that the server does not offer.
      - alert: PinfoldServerErrors
        expr: >-
          sum by (job, api) (rate(pinfold_http_request_seconds_count{status=~"5..",status!="501"}[5m]))
          / sum by (job, api) (rate(pinfold_http_request_seconds_count[5m])) > 0.05
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "More than 5% of the requests to the {{ $labels.api }} listener fail."
          runbook: docs/operations/troubleshooting.md#requests-fail-with-429-or-5xx
