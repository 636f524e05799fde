# Run with: promtool test rules etc/prometheus/rules-test.yml
rule_files: [pinfold.rules.yml]
tests:
  - name: a failover does not delay an alert, and a brief alert does not fire
    interval: 1m
    input_series:
      - {series: 'up{job="pinfold",instance="a"}', values: 1+0x10}
      - {series: 'pinfold_alerts{job="pinfold",instance="a",source="health",alert="pins_unavailable"}', values: 1 1 1 stale}
      - {series: 'pinfold_alerts{job="pinfold",instance="b",source="health",alert="pins_unavailable"}', values: _x4 1+0x6}
      - {series: 'pinfold_alerts{job="pinfold",instance="a",source="members",alert="member"}', values: 1 1 stale}
    promql_expr_test:
      - expr: count by (alertname, alert) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="PinfoldCritical",alert="pins_unavailable"}', value: 1}

  - name: each fault fires one rule
    interval: 1m
    input_series:
      - {series: 'up{job="pinfold",instance="a"}', values: 0+0x20}
      - {series: 'pinfold_alerts{job="pinfold",source="members",alert="member"}', values: 1+0x20}
      - {series: 'pinfold_alerts{job="pinfold",source="backup",alert="behind"}', values: 1+0x20}
      - {series: 'pinfold_alerts{job="pinfold",source="later",alert="unknown"}', values: 1+0x20}
      - {series: 'pinfold_member_alert{job="pinfold",alert="member"}', values: 1+0x20}
      - {series: 'pinfold_member_alert{job="pinfold",alert="behind"}', values: 1+0x20}
      - {series: 'pinfold_member_leads{job="pinfold"}', values: 0+0x20}
      - {series: 'pinfold_alerts{job="pinfold",source="network",alert="latency"}', values: 1+0x20}
      - {series: 'pinfold_network_alert{job="pinfold",alert="latency"}', values: 1+0x20}
      - {series: 'pinfold_network_alert{job="pinfold",alert="unreachable"}', values: 0+0x20}
      - {series: 'pinfold_certificate_expiry_timestamp_seconds{file="old"}', values: 600+0x20}
      - {series: 'pinfold_certificate_expiry_timestamp_seconds{file="new"}', values: 9000+0x20}
      - {series: pinfold_scrape_complete, values: 0+0x20}
      - {series: pinfold_egress_delay_seconds, values: 0+60x20}
      - {series: 'pinfold_http_request_seconds_count{api="gateway",status="200"}', values: 0+90x20}
      - {series: 'pinfold_http_request_seconds_count{api="gateway",status="502"}', values: 0+10x20}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="PinfoldCritical"}', value: 1}
          - {labels: '{alertname="PinfoldBackup"}', value: 1}
          - {labels: '{alertname="PinfoldWarning"}', value: 1}
          - {labels: '{alertname="PinfoldDown"}', value: 1}
          - {labels: '{alertname="PinfoldNoLeader"}', value: 1}
          - {labels: '{alertname="PinfoldFollowerUnhealthy"}', value: 1}
          - {labels: '{alertname="PinfoldNetwork"}', value: 1}
          - {labels: '{alertname="PinfoldCertificateExpired"}', value: 1}
          - {labels: '{alertname="PinfoldStoreUnreadable"}', value: 1}
          - {labels: '{alertname="PinfoldEgressNotRecorded"}', value: 1}
          - {labels: '{alertname="PinfoldServerErrors"}', value: 1}

  - name: status 501 is not a server error
    interval: 1m
    input_series:
      - {series: 'up{job="pinfold",instance="a"}', values: 1+0x20}
      - {series: 'pinfold_http_request_seconds_count{api="gateway",status="200"}', values: 0+10x20}
      - {series: 'pinfold_http_request_seconds_count{api="gateway",status="501"}', values: 0+90x20}
    promql_expr_test:
      - expr: ALERTS
        eval_time: 20m
        exp_samples: []
