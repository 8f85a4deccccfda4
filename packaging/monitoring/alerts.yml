# Prometheus alert rules for the metrics of kiln doctor. docs/reference/metrics.md describes them.
#
# A result stays until the next run ends: for the two minutes that kiln-doctor@.timer waits, plus the duration of that run.
# So `for: 3m` ignores a problem that only one run sees only while runs take less than about 50 seconds. If they take longer
# (kiln_doctor_duration_seconds), or if you lengthen the interval, lengthen each `for` and the limit of KilnMetricsStale.
groups:
  - name: kiln-metrics
    rules:
      - alert: KilnMetricsStale
        expr: time() - kiln_doctor_last_run_timestamp_seconds > 15 * 60
        labels: { severity: critical }
        annotations:
          summary: "The metrics of {{ $labels.config }} are out of date. Check the timer of kiln doctor."

      - alert: KilnMetricsAbsent
        expr: absent(kiln_doctor_last_run_timestamp_seconds)
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: "There are no metrics of kiln doctor. Check its timer and node_exporter."

      - alert: KilnMetricsVanished
        expr: |
          group without (cluster) (last_over_time(kiln_doctor_last_run_timestamp_seconds[1d]))
          unless ignoring (cluster) kiln_doctor_last_run_timestamp_seconds
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: "The metrics of {{ $labels.config }} have disappeared. Check the text file and node_exporter."

      - alert: KilnDoctorIncomplete
        expr: kiln_doctor_completed == 0
        for: 3m
        labels: { severity: critical }
        annotations:
          summary: "kiln doctor cannot check {{ $labels.config }}. The journal of its service has the error."

      - alert: KilnWatchStale
        expr: time() - kiln_watch_last_run_timestamp_seconds > 3600
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.cluster }}: kiln watch has not finished a pass for an hour."

  - name: kiln-checks
    rules:
      - alert: KilnNodeUnreachable
        expr: |
          kiln_doctor_node_up == 0
          unless on (instance, config, node) kiln_doctor_node_maintenance == 1
        for: 3m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.cluster }}: kiln cannot inspect {{ $labels.node }}."

      - alert: KilnCheckFailed
        expr: kiln_doctor_check_findings{verdict="fail"} > 0
        for: 3m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.cluster }}: the check {{ $labels.check }} fails. Run kiln doctor for the fix."

      - alert: KilnCheckUnknown
        expr: kiln_doctor_check_findings{verdict="unknown"} > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.cluster }}: the check {{ $labels.check }} has no result. Run kiln doctor for the cause."

      - alert: KilnCheckWarning
        expr: kiln_doctor_check_findings{verdict="warn"} > 0
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.cluster }}: the check {{ $labels.check }} has warnings. Run kiln doctor for the fix."

  - name: kiln-control-plane
    rules:
      - alert: KilnDatabaseNoLeader
        expr: kiln_doctor_raft_has_leader == 0
        for: 3m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.cluster }}: no reachable member of {{ $labels.database }} has a leader."

      - alert: KilnDatabaseMemberDown
        expr: |
          kiln_doctor_raft_member_up == 0
          unless on (instance, config, node) kiln_doctor_node_maintenance == 1
        for: 3m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.cluster }}: the member of {{ $labels.database }} on {{ $labels.node }} is down or unreachable."

      - alert: KilnDatabaseMemberLagging
        expr: |
          kiln_doctor_raft_lag_entries > 1000
          unless on (instance, config, node) kiln_doctor_node_maintenance == 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.cluster }}: the member of {{ $labels.database }} on {{ $labels.node }} lags behind the leader."

      - alert: KilnNorthdNotActive
        expr: sum without (node) (kiln_doctor_northd_active) != 1
        for: 3m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.cluster }}: {{ $value }} instances of ovn-northd are active on the reachable nodes, instead of one."

      - alert: KilnNorthdDown
        expr: |
          kiln_doctor_northd_up == 0
          unless on (instance, config, node) kiln_doctor_node_maintenance == 1
        for: 3m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.cluster }}: ovn-northd on {{ $labels.node }} is stopped, paused or not responding."

      - alert: KilnNorthdLagging
        expr: kiln_doctor_northd_lag > 0
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.cluster }}: ovn-northd has not processed the latest changes."

      - alert: KilnControllerDisconnected
        expr: |
          kiln_doctor_controller_connected == 0
          unless on (instance, config, node) kiln_doctor_node_maintenance == 1
        for: 3m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.cluster }}: ovn-controller on {{ $labels.node }} is not connected to the southbound database."

      - alert: KilnControllerLagging
        expr: |
          kiln_doctor_controller_lag > 0
          unless on (instance, config, node) kiln_doctor_node_maintenance == 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.cluster }}: ovn-controller on {{ $labels.node }} has not processed the latest changes."

      - alert: KilnCertificateExpiring
        expr: |
          min without (source) (kiln_doctor_certificate_expiry_timestamp_seconds) - time() < 14 * 86400
          unless on (instance, config, node) kiln_doctor_node_maintenance == 1
        for: 3m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.cluster }}: the certificate {{ $labels.name }} on {{ $labels.node }} has less than 14 days left."

      - alert: KilnCertificateExpiryImminent
        expr: |
          min without (source) (kiln_doctor_certificate_expiry_timestamp_seconds) - time() < 3 * 86400
          unless on (instance, config, node) kiln_doctor_node_maintenance == 1
        for: 3m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.cluster }}: the certificate {{ $labels.name }} on {{ $labels.node }} has less than 3 days left."

  - name: kiln-networks
    rules:
      - alert: KilnGatewayUnbound
        expr: kiln_doctor_gateways{state="unbound"} > 0
        for: 3m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.cluster }}: gateways without an active chassis: {{ $value }}. kiln status lists them."

      # A dead host cannot release its ports, so its gateways and backends become unknown, not unbound or down.
      - alert: KilnGatewayUnknown
        expr: kiln_doctor_gateways{state="unknown"} > 0
        for: 3m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.cluster }}: gateways whose chassis may be dead or whose binding is unreadable: {{ $value }}. kiln status lists them."

      - alert: KilnVipUnknown
        expr: kiln_doctor_vips{state="unknown"} > 0
        for: 3m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.cluster }}: VIPs without a backend that is known to be live: {{ $value }}. kiln status lists them."

      - alert: KilnVipDown
        expr: kiln_doctor_vips{state="down"} > 0
        for: 3m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.cluster }}: VIPs without a live backend: {{ $value }}. kiln status lists them."

      - alert: KilnBackendDown
        expr: sum without (state) (kiln_doctor_backends{state=~"down|offline"}) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.cluster }}: backends that are down or offline: {{ $value }}. kiln status lists them."

      - alert: KilnBgpSessionDown
        expr: |
          kiln_doctor_bgp_session_up == 0
          unless on (instance, config, node) kiln_doctor_node_maintenance == 1
        for: 3m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.cluster }}: a BGP session of {{ $labels.node }} on {{ $labels.interface }} is down."
