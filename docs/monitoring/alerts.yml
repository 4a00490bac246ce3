groups:
  - name: pivm
    rules:
      - alert: PivmSilent
        expr: time() - pivm_looked_timestamp_seconds > 1800
        annotations:
          summary: PIVM has not looked at the cluster for half an hour
      - alert: PivmDown
        expr: up == 0 and on (job, instance) last_over_time(pivm_reached[7d])
        for: 15m
        annotations:
          summary: "Prometheus can't read PIVM's metrics from {{ $labels.instance }}"
      - alert: PivmAway
        expr: pivm_reached == 0
        for: 15m
        annotations:
          summary: "PIVM can't reach cluster {{ $labels.cluster }}"
      - alert: PivmBroken
        expr: pivm_broken > 0
        for: 15m
        annotations:
          summary: "{{ $value }} things are broken: run pivm status"
      - alert: PivmGuestDiskFull
        expr: pivm_inside_disk_full > 0
        for: 1h
        annotations:
          summary: "{{ $value }} guests are running out of disk space: run pivm status"
      - alert: PivmInsideStale
        expr: time() - pivm_inside_oldest_timestamp_seconds > 259200
        annotations:
          summary: "PIVM has not looked inside some guests for three days: run pivm health"
      - alert: PivmUnseen
        expr: pivm_unseen > 0
        for: 15m
        annotations:
          summary: "{{ $value }} declared guests can't be compared"
      - alert: PivmDrift
        expr: pivm_drift_age_seconds > 86400
        annotations:
          summary: A guest has differed from its manifest for more than a day
      - alert: PivmWaitsForApproval
        expr: pivm_approvals_open > 0
        for: 4h
        annotations:
          summary: "{{ $value }} changes need a person's approval"
      - alert: PivmBlocked
        expr: pivm_blocked > 0
        for: 1h
        annotations:
          summary: "A safety rail blocks {{ $value }} changes"
      - alert: PivmRunFailed
        expr: pivm_last_run_failed == 1
        annotations:
          summary: "The last run failed: pivm history"
      - alert: PivmCommitWaits
        expr: pivm_git_lag_seconds > 172800
        annotations:
          summary: The newest commit has waited for two days
      - alert: PivmBackupGap
        expr: >
          pivm_backup_no_job + pivm_backup_no_disks + pivm_backup_unusable_storage
          + pivm_backup_own_storage + pivm_backup_overdue + pivm_backup_damaged
          + pivm_backup_pruned_early + pivm_backup_failed_rehearsal > 0
        for: 1h
        annotations:
          summary: "Backups are missing, too old, damaged or didn't come back: pivm backups"
      - alert: PivmRebuildBlocked
        expr: pivm_rebuild_blockers > 0
        for: 1d
        annotations:
          summary: "A lost cluster couldn't be rebuilt: pivm rebuild --dry-run"
