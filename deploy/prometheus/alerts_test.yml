# What each alert makes of a failure, and of what looks like one: `make alerts`. A step is 15 s, as between two scrapes.
rule_files: [alerts.yml]
evaluation_interval: 15s
tests:
  - name: all is well
    interval: 15s
    input_series:
      - {series: 'up{job="gateway", instance="gateway-1:9090"}', values: 1x40}
      - {series: 'pinfold_serving{job="gateway", instance="gateway-1:9090", service="gateway"}', values: 1x40}
      - {series: 'pinfold_writes_stopped_seconds{job="gateway", instance="gateway-1:9090"}', values: 0x40}
      - {series: 'pinfold_log_head_timestamp_seconds{job="gateway", instance="gateway-1:9090"}', values: 0x3 60x3 120x3 180x3 240x3 300x3 360x3 420x3 480x3 540x3}
      - {series: 'pinfold_clock_timestamp_seconds{job="gateway", instance="gateway-1:9090"}', values: 0+15x40}
      - {series: 'pinfold_log_servers{job="gateway", instance="gateway-1:9090"}', values: 3x40}
      - {series: 'pinfold_log_servers_in_sync{job="gateway", instance="gateway-1:9090"}', values: 3x40}
      - {series: 'pinfold_admission_total{job="gateway", instance="gateway-1:9090", outcome="accepted"}', values: 0+150x40}
      - {series: 'pinfold_admission_total{job="gateway", instance="gateway-1:9090", outcome="UNKNOWN_PEER"}', values: 0+10x40}
      - {series: 'pinfold_vault_ready{job="gateway", instance="gateway-1:9090"}', values: 1x40}
      - {series: 'pinfold_key_made_timestamp_seconds{job="gateway", instance="gateway-1:9090", key="day"}', values: 0x40}
      - {series: 'pinfold_fold_lag_seconds{job="gateway", instance="gateway-1:9090", service="gateway"}', values: 0 60 0x40}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 2m, exp_samples: []}
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 5m, exp_samples: []}
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 9m, exp_samples: []}

  # An election of NATS takes up to 12 s, and is no alert; what goes on is one, at the gateway that sees it.
  - name: writes stop
    interval: 15s
    input_series:
      - {series: 'pinfold_writes_stopped_seconds{job="gateway", instance="gateway-1:9090"}', values: 0 12 0 0 0 0 0 0 10+15x12}
      - {series: 'pinfold_writes_stopped_seconds{job="gateway", instance="gateway-2:9090"}', values: 0x20}
    alert_rule_test:
      - {alertname: PinfoldWritesStopped, eval_time: 30s}
      - {alertname: PinfoldWritesStopped, eval_time: 2m30s}
      - alertname: PinfoldWritesStopped
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: critical, job: gateway, instance: "gateway-1:9090"}
            exp_annotations:
              summary: gateway-1:9090 has not written to the log for 1m 10s. Pins and phones keep their taps and deliver them later.
              runbook: docs/operations/runbook.md#pinfoldwritesstopped

  - name: the log stands still, and no gateway says so
    interval: 15s
    input_series:
      - {series: 'pinfold_log_head_timestamp_seconds{job="gateway", instance="gateway-1:9090"}', values: 0x40}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="PinfoldWritesStopped", alertstate="firing"})', eval_time: 2m30s, exp_samples: []}
      - {expr: 'count(ALERTS{alertname="PinfoldWritesStopped", alertstate="firing"})', eval_time: 4m, exp_samples: [{labels: '{}', value: 1}]}

  # One tap process is gone and the other one rebuilds its view; one steps process of two is gone.
  - name: processes are gone
    interval: 15s
    input_series:
      - {series: 'up{job="tap", instance="tap-1:9090"}', values: 0x40}
      - {series: 'up{job="tap", instance="tap-2:9090"}', values: 1x40}
      - {series: 'pinfold_serving{job="tap", instance="tap-2:9090", service="tap"}', values: 0x12 1x28}
      - {series: 'up{job="steps", instance="steps-1:9090"}', values: 0x40}
      - {series: 'up{job="steps", instance="steps-2:9090"}', values: 1x40}
      - {series: 'pinfold_serving{job="steps", instance="steps-2:9090", service="steps"}', values: 1x40}
      - {series: 'up{job="rewards", instance="rewards-1:9090"}', values: 0x40}
    alert_rule_test:
      - {alertname: PinfoldNobodyServes, eval_time: 45s}
      - alertname: PinfoldNobodyServes
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: critical, job: tap}
            exp_annotations: {summary: No tap replica is serving., runbook: docs/operations/runbook.md#pinfoldnobodyserves}
          - exp_labels: {severity: critical, job: rewards}
            exp_annotations: {summary: No rewards replica is serving., runbook: docs/operations/runbook.md#pinfoldnobodyserves}
      - alertname: PinfoldNobodyServes
        eval_time: 4m
        exp_alerts:
          - exp_labels: {severity: critical, job: rewards}
            exp_annotations: {summary: No rewards replica is serving., runbook: docs/operations/runbook.md#pinfoldnobodyserves}
      - {alertname: PinfoldProcessDown, eval_time: 2m30s}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="PinfoldProcessDown", alertstate="firing"})
        eval_time: 4m
        exp_samples:
          - {labels: '{instance="tap-1:9090"}', value: 1}
          - {labels: '{instance="steps-1:9090"}', value: 1}
          - {labels: '{instance="rewards-1:9090"}', value: 1}

  - name: a replica diverged
    interval: 15s
    input_series:
      - {series: 'pinfold_stopped{job="tap", instance="tap-1:9090", service="tap", why="diverged"}', values: _ 1x10}
    alert_rule_test:
      - {alertname: PinfoldStopped, eval_time: 0s}
      - alertname: PinfoldStopped
        eval_time: 15s
        exp_alerts:
          - exp_labels: {severity: critical, job: tap, instance: "tap-1:9090", service: tap, why: diverged}
            exp_annotations:
              summary: "tap on tap-1:9090 has stopped permanently: diverged. Read /readyz before you restart it."
              runbook: docs/operations/runbook.md#pinfoldstopped

  # Whoever rebuilds a view is behind, and does not serve.
  - name: folds are behind
    interval: 15s
    input_series:
      - {series: 'pinfold_fold_lag_seconds{job="tap", instance="tap-1:9090", service="tap"}', values: 90x40}
      - {series: 'pinfold_serving{job="tap", instance="tap-1:9090", service="tap"}', values: 1x40}
      - {series: 'pinfold_fold_lag_seconds{job="tap", instance="tap-2:9090", service="tap"}', values: 90000x40}
      - {series: 'pinfold_serving{job="tap", instance="tap-2:9090", service="tap"}', values: 0x40}
    alert_rule_test:
      - {alertname: PinfoldLagging, eval_time: 1m45s}
      - alertname: PinfoldLagging
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: warning, job: tap, instance: "tap-1:9090", service: tap}
            exp_annotations:
              summary: "tap on tap-1:9090 is 1m 30s behind the log. Faces and awards are delayed."
              runbook: docs/operations/runbook.md#pinfoldlagging

  - name: a NATS server is gone, and the log fills
    interval: 15s
    input_series:
      - {series: 'pinfold_log_servers{job="gateway", instance="gateway-1:9090"}', values: 3x40}
      - {series: 'pinfold_log_servers_in_sync{job="gateway", instance="gateway-1:9090"}', values: 3 2 3 3 2x36}
      - {series: 'pinfold_log_bytes{job="gateway", instance="gateway-1:9090"}', values: 700+5x40}
      - {series: 'pinfold_log_max_bytes{job="gateway", instance="gateway-1:9090"}', values: 1000x40}
      - {series: 'pinfold_log_bytes{job="gateway", instance="gateway-2:9090"}', values: 900x40} # of a log without a bound
      - {series: 'pinfold_disk_free_bytes{job="tap", instance="tap-1:9090", service="tap"}', values: 9x40}
      - {series: 'pinfold_disk_size_bytes{job="tap", instance="tap-1:9090", service="tap"}', values: 100x40}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 2m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 7m
        exp_samples:
          - {labels: '{alertname="PinfoldLogOutOfSync"}', value: 1}
          - {labels: '{alertname="PinfoldLogNearlyFull"}', value: 1}
          - {labels: '{alertname="PinfoldDiskNearlyFull"}', value: 1}

  # 20 statements a second, of which 3 are refused for one reason, and 1 for another. At night, one of two is no jump.
  - name: refusals jump
    interval: 15s
    input_series:
      - {series: 'pinfold_admission_total{job="gateway", instance="gateway-1:9090", outcome="accepted"}', values: 0+240x60}
      - {series: 'pinfold_admission_total{job="gateway", instance="gateway-1:9090", outcome="FROM_FUTURE"}', values: 0+45x60}
      - {series: 'pinfold_admission_total{job="gateway", instance="gateway-1:9090", outcome="UNKNOWN_PEER"}', values: 0+15x60}
    alert_rule_test:
      - {alertname: PinfoldRefusals, eval_time: 4m}
      - alertname: PinfoldRefusals
        eval_time: 11m
        exp_alerts:
          - exp_labels: {severity: warning, outcome: FROM_FUTURE}
            exp_annotations:
              summary: "Over 10% of statements are refused with the reason FROM_FUTURE."
              runbook: docs/operations/runbook.md#pinfoldrefusals
  - name: refusals at night
    interval: 15s
    input_series:
      - {series: 'pinfold_admission_total{job="gateway", instance="gateway-1:9090", outcome="accepted"}', values: 0+1x60}
      - {series: 'pinfold_admission_total{job="gateway", instance="gateway-1:9090", outcome="UNKNOWN_PEER"}', values: 0+1x60}
    alert_rule_test:
      - {alertname: PinfoldRefusals, eval_time: 11m}

  - name: the vault, two keys, a certificate and a clock
    interval: 15s
    input_series:
      - {series: 'pinfold_vault_ready{job="gateway", instance="gateway-1:9090"}', values: 0x40}
      - {series: 'pinfold_checkpoint_keys_differ{job="gateway", instance="gateway-1:9090"}', values: 1x40}
      - {series: 'pinfold_key_made_timestamp_seconds{job="gateway", instance="gateway-1:9090", key="day"}', values: -93600x40}
      - {series: 'pinfold_key_made_timestamp_seconds{job="gateway", instance="gateway-1:9090", key="token"}', values: 0x40}
      - {series: 'pinfold_certificate_end_timestamp_seconds{job="gateway", instance="gateway-1:9090", certificate="public"}', values: 1200000x40}
      - {series: 'pinfold_certificate_end_timestamp_seconds{job="gateway", instance="gateway-1:9090", certificate="own"}', values: 12000000x40}
      - {series: 'pinfold_clock_timestamp_seconds{job="gateway", instance="gateway-1:9090"}', values: -40+15x40}
      - {series: 'pinfold_clock_timestamp_seconds{job="gateway", instance="gateway-2:9090"}', values: 20+15x40}
    alert_rule_test:
      - alertname: PinfoldClockWrong
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: warning, job: gateway, instance: "gateway-1:9090"}
            exp_annotations:
              summary: The clock of gateway-1:9090 differs from the Prometheus clock by 40s.
              runbook: docs/operations/runbook.md#pinfoldclockwrong
    promql_expr_test:
      - expr: count by (alertname, key, certificate) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples:
          - {labels: '{alertname="PinfoldVaultAway"}', value: 1}
          - {labels: '{alertname="PinfoldKeyDiffers"}', value: 1}
          - {labels: '{alertname="PinfoldKeysNotTurned", key="day"}', value: 1}
          - {labels: '{alertname="PinfoldCertificateEnds", certificate="public"}', value: 1}
          - {labels: '{alertname="PinfoldClockWrong"}', value: 1}

  - name: the backup disk and the key copy are unmounted for ten minutes, and no backup was made before
    interval: 15s
    input_series:
      - {series: 'pinfold_backup_failed{job="gateway", instance="gateway-1:9090"}', values: 1x40 0x20}
      - {series: 'pinfold_backup_timestamp_seconds{job="gateway", instance="gateway-1:9090"}', values: 0x60}
      - {series: 'pinfold_key_copy_failed{job="gateway", instance="gateway-1:9090"}', values: 1x40 0x20}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 4m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="PinfoldBackupFailing"}', value: 1}
          - {labels: '{alertname="PinfoldKeyCopyFailing"}', value: 1}
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 11m, exp_samples: []}

  - name: one witness is down, then refuses one gateway, and then cosigns again
    interval: 1m
    input_series:
      - {series: 'pinfold_witness_failing{instance="gateway-1:9090", witness="a.example", reason="unavailable"}', values: 1x5 0x14}
      - {series: 'pinfold_witness_failing{instance="gateway-1:9090", witness="a.example", reason="unregistered"}', values: 0x5 1x8 0x5}
      - {series: 'pinfold_witness_failing{instance="gateway-2:9090", witness="a.example", reason="unregistered"}', values: 0x20}
      - {series: 'pinfold_witness_failing{instance="gateway-1:9090", witness="b.example", reason="unavailable"}', values: 0x20}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 9m, exp_samples: []}
      - expr: count by (alertname, witness) (ALERTS{alertstate="firing"})
        eval_time: 11m
        exp_samples:
          - {labels: '{alertname="PinfoldWitnessFailing", witness="a.example"}', value: 1}
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 16m, exp_samples: []}

  - name: the backup job stops running
    interval: 1m
    input_series:
      - {series: 'pinfold_backup_timestamp_seconds{job="gateway", instance="gateway-1:9090"}', values: 60x1620}
    alert_rule_test:
      - {alertname: PinfoldBackupFailing, eval_time: 25h}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="PinfoldBackupFailing", alertstate="firing"})', eval_time: 27h, exp_samples: [{labels: '{}', value: 1}]}

  - name: backups are not used
    interval: 1m
    input_series:
      - {series: 'pinfold_backup_timestamp_seconds{job="gateway", instance="gateway-1:9090"}', values: 0x1620}
    alert_rule_test:
      - {alertname: PinfoldBackupFailing, eval_time: 27h}
