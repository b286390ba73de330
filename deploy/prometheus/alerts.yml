# Each alert is something to do now (critical) or today (warning), and has an entry of its name in the runbook of docs/operations.md.
# alerts_test.yml shows when each one fires and when it does not: `make alerts`.
groups:
  - name: pinfold
    rules:
      # A gateway writes the time once a minute, whatever people do: a log that stands still for longer takes nothing.
      - alert: PinfoldWritesStopped
        expr: pinfold_writes_stopped_seconds > 15 or time() - pinfold_log_head_timestamp_seconds{job="gateway"} > 150
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has written nothing for {{ $value | humanizeDuration }}. Pins and phones keep their taps and deliver them later."
          runbook: docs/operations.md#pinfoldwritesstopped

      # A process that does not answer says nothing of itself, and counts as one that does not serve.
      - alert: PinfoldNobodyServes
        expr: max by (job) (pinfold_serving or on (job, instance) up{job=~"gateway|tap|rewards|steps"} * 0) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: No {{ $labels.job }} serves.
          runbook: docs/operations.md#pinfoldnobodyserves

      - alert: PinfoldProcessDown
        expr: up{job=~"gateway|tap|rewards|steps"} == 0
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not answer. People do not notice while another {{ $labels.job }} serves."
          runbook: docs/operations.md#pinfoldprocessdown

      - alert: PinfoldStopped
        expr: pinfold_stopped == 1
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.service }} on {{ $labels.instance }} has stopped for good: {{ $labels.why }}. Do not start it again before you have read why."
          runbook: docs/operations.md#pinfoldstopped

      - alert: PinfoldLagging
        expr: pinfold_fold_lag_seconds > 30 and on (job, instance, service) pinfold_serving == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.service }} on {{ $labels.instance }} is {{ $value | humanizeDuration }} behind the log: faces and awards come late."
          runbook: docs/operations.md#pinfoldlagging

      - alert: PinfoldLogOutOfSync
        expr: min(pinfold_log_servers_in_sync - pinfold_log_servers) < 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: A NATS server does not hold all of the log. If another one goes, writes stop.
          runbook: docs/operations.md#pinfoldlogoutofsync

      - alert: PinfoldLogNearlyFull
        expr: max(pinfold_log_bytes / pinfold_log_max_bytes) > 0.8
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The log has come to {{ $value | humanizePercentage }} of its bound. At the bound, nothing is written."
          runbook: docs/operations.md#pinfoldlognearlyfull

      - alert: PinfoldDiskNearlyFull
        expr: pinfold_disk_free_bytes / pinfold_disk_size_bytes < 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.service }} on {{ $labels.instance }} has {{ $value | humanizePercentage }} left."
          runbook: docs/operations.md#pinfolddisknearlyfull

      - alert: PinfoldKeyDiffers
        expr: max(pinfold_checkpoint_keys_differ) > 0
        labels: {severity: critical}
        annotations:
          summary: Two gateways signed two different logs.
          runbook: docs/operations.md#pinfoldkeydiffers

      # Some refusals are the normal course: a pin that is not paired yet, a phone that delivers twice what was refused.
      - alert: PinfoldRefusals
        expr: >
          sum by (outcome) (rate(pinfold_admission_total{outcome!~"accepted|already_accepted"}[5m]))
          > 0.1 * scalar(sum(rate(pinfold_admission_total[5m]))) > 0.2
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "More than one in ten statements is refused: {{ $labels.outcome }}."
          runbook: docs/operations.md#pinfoldrefusals

      - alert: PinfoldVaultAway
        expr: min by (instance) (pinfold_vault_ready) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot reach the vault: nobody logs in there, and no card is shown."
          runbook: docs/operations.md#pinfoldvaultaway

      - alert: PinfoldKeysNotTurned
        expr: time() - max by (key) (pinfold_key_made_timestamp_seconds) > 26 * 3600
        labels: {severity: warning}
        annotations:
          summary: "The newest key ({{ $labels.key }}) is {{ $value | humanizeDuration }} old: want a new one each day, or what was erased can still be opened from a copy."
          runbook: docs/operations.md#pinfoldkeysnotturned

      # A timestamp of 0 means that no backup was ever made, which may be intended.
      - alert: PinfoldBackupFailing
        expr: max(pinfold_backup_failed) == 1 or time() - (max(pinfold_backup_timestamp_seconds) > 0) > 26 * 3600
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: Backups fail or have stopped. After the next daily key rotation, the last one restores no cards.
          runbook: docs/operations.md#pinfoldbackupfailing

      - alert: PinfoldKeyCopyFailing
        expr: max(pinfold_key_copy_failed) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The second location of the vault key cannot be updated.
          runbook: docs/operations.md#pinfoldkeycopyfailing

      - alert: PinfoldCertificateEnds
        expr: pinfold_certificate_end_timestamp_seconds - time() < 14 * 86400
        labels: {severity: warning}
        annotations:
          summary: "A certificate ({{ $labels.certificate }}) that {{ $labels.instance }} uses ends in {{ $value | humanizeDuration }}."
          runbook: docs/operations.md#pinfoldcertificateends

      # Pins are set by the clocks of gateways. Prometheus knows when it asked.
      - alert: PinfoldClockWrong
        expr: abs(pinfold_clock_timestamp_seconds - timestamp(pinfold_clock_timestamp_seconds)) > 30
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The clock of {{ $labels.instance }} and that of Prometheus are {{ $value | humanizeDuration }} apart."
          runbook: docs/operations.md#pinfoldclockwrong
