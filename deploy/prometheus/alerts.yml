# Critical alerts need action now, and warnings need action today. Each alert has an entry in docs/operations/runbook.md.
# `make alerts` runs the tests in alerts_test.yml.
groups:
  - name: pinfold
    rules:
      # Gateways write the time once a minute even when idle, so a longer gap means that writes are failing.
      - alert: PinfoldWritesStopped
        expr: pinfold_writes_stopped_seconds > 15 or time() - pinfold_log_head_timestamp_seconds{job="gateway"} > 150
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has not written to the log for {{ $value | humanizeDuration }}. Pins and phones keep their taps and deliver them later."
          runbook: docs/operations/runbook.md#pinfoldwritesstopped

      # An unreachable process exports no metrics, so it counts as not serving.
      - alert: PinfoldNobodyServes
        expr: max by (job) (pinfold_serving or on (job, instance) up{job=~"gateway|tap|rewards|steps"} * 0) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: No {{ $labels.job }} replica is serving.
          runbook: docs/operations/runbook.md#pinfoldnobodyserves

      - alert: PinfoldProcessDown
        expr: up{job=~"gateway|tap|rewards|steps"} == 0
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is unreachable. Attendees are unaffected while another {{ $labels.job }} replica is serving."
          runbook: docs/operations/runbook.md#pinfoldprocessdown

      - alert: PinfoldStopped
        expr: pinfold_stopped == 1
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.service }} on {{ $labels.instance }} has stopped permanently: {{ $labels.why }}. Read /readyz before you restart it."
          runbook: docs/operations/runbook.md#pinfoldstopped

      - alert: PinfoldLagging
        expr: pinfold_fold_lag_seconds > 30 and on (job, instance, service) pinfold_serving == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.service }} on {{ $labels.instance }} is {{ $value | humanizeDuration }} behind the log. Faces and awards are delayed."
          runbook: docs/operations/runbook.md#pinfoldlagging

      - alert: PinfoldLogOutOfSync
        expr: min(pinfold_log_servers_in_sync - pinfold_log_servers) < 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: A NATS server is down or behind. Writes will stop if another one fails.
          runbook: docs/operations/runbook.md#pinfoldlogoutofsync

      - alert: PinfoldLogNearlyFull
        expr: max(pinfold_log_bytes / pinfold_log_max_bytes) > 0.8
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The log has reached {{ $value | humanizePercentage }} of its size limit. Writes stop at the limit."
          runbook: docs/operations/runbook.md#pinfoldlognearlyfull

      - alert: PinfoldDiskNearlyFull
        expr: pinfold_disk_free_bytes / pinfold_disk_size_bytes < 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.service }} on {{ $labels.instance }} has {{ $value | humanizePercentage }} free space."
          runbook: docs/operations/runbook.md#pinfolddisknearlyfull

      - alert: PinfoldKeyDiffers
        expr: max(pinfold_checkpoint_keys_differ) > 0
        labels: {severity: critical}
        annotations:
          summary: Two gateways signed checkpoints of different logs.
          runbook: docs/operations/runbook.md#pinfoldkeydiffers

      # Some refusals are normal, such as those of a pin that is not paired yet or of a retried delivery.
      - alert: PinfoldRefusals
        expr: >
          sum by (outcome) (rate(pinfold_admission_total{outcome!~"accepted|already_accepted"}[5m]))
          > 0.1 * scalar(sum(rate(pinfold_admission_total[5m]))) > 0.2
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Over 10% of statements are refused with the reason {{ $labels.outcome }}."
          runbook: docs/operations/runbook.md#pinfoldrefusals

      - alert: PinfoldVaultAway
        expr: min by (instance) (pinfold_vault_ready) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot reach the vault, so it cannot sign anyone in or show cards."
          runbook: docs/operations/runbook.md#pinfoldvaultaway

      - alert: PinfoldKeysNotTurned
        expr: time() - max by (key) (pinfold_key_made_timestamp_seconds) > 26 * 3600
        labels: {severity: warning}
        annotations:
          summary: "The {{ $labels.key }} key has not been rotated for {{ $value | humanizeDuration }}. Check the daily rotation job."
          runbook: docs/operations/runbook.md#pinfoldkeysnotturned

      # A timestamp of 0 means that no backup was ever made, which may be intended.
      - alert: PinfoldBackupFailing
        expr: max(pinfold_backup_failed) == 1 or time() - (max(pinfold_backup_timestamp_seconds) > 0) > 26 * 3600
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: Backups are failing or have stopped. After the next daily key rotation, the last backup cannot restore cards.
          runbook: docs/operations/runbook.md#pinfoldbackupfailing

      - alert: PinfoldKeyCopyFailing
        expr: max(pinfold_key_copy_failed) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The copy of the vault key cannot be updated.
          runbook: docs/operations/runbook.md#pinfoldkeycopyfailing

      # The reason is left out, so that a change of reason does not restart the wait.
      - alert: PinfoldWitnessFailing
        expr: max by (witness) (pinfold_witness_failing) == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The witness {{ $labels.witness }} is not cosigning checkpoints."
          runbook: docs/operations/runbook.md#pinfoldwitnessfailing

      - alert: PinfoldCertificateEnds
        expr: pinfold_certificate_end_timestamp_seconds - time() < 14 * 86400
        labels: {severity: warning}
        annotations:
          summary: "A certificate ({{ $labels.certificate }}) that {{ $labels.instance }} uses expires in {{ $value | humanizeDuration }}."
          runbook: docs/operations/runbook.md#pinfoldcertificateends

      # Pins get their time from gateways. timestamp() is the scrape time on the Prometheus clock.
      - alert: PinfoldClockWrong
        expr: abs(pinfold_clock_timestamp_seconds - timestamp(pinfold_clock_timestamp_seconds)) > 30
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The clock of {{ $labels.instance }} differs from the Prometheus clock by {{ $value | humanizeDuration }}."
          runbook: docs/operations/runbook.md#pinfoldclockwrong
