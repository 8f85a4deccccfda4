# `promtool test rules` for the shipped alerts. Samples are a minute apart, and the time starts at 0.
rule_files: [../../../packaging/monitoring/alerts.yml]
evaluation_interval: 1m
tests:
  - name: a file that is no longer replaced
    interval: 1m
    input_series:
      - series: 'kiln_doctor_last_run_timestamp_seconds{cluster="edge",config="/e"}'
        values: 0+0x30
      - series: 'kiln_doctor_last_run_timestamp_seconds{cluster="lab",config="/l"}'
        values: 0+60x30
    alert_rule_test:
      - { alertname: KilnMetricsStale, eval_time: 15m, exp_alerts: [] }
      - alertname: KilnMetricsStale
        eval_time: 16m
        exp_alerts:
          - exp_labels: { severity: critical, cluster: edge, config: /e }
            exp_annotations:
              summary: "The metrics of /e are out of date. Check the timer of kiln doctor."
      - { alertname: KilnMetricsAbsent, eval_time: 30m, exp_alerts: [] }
      - { alertname: KilnMetricsVanished, eval_time: 30m, exp_alerts: [] }

  - name: no file at all
    interval: 1m
    input_series: []
    alert_rule_test:
      - { alertname: KilnMetricsAbsent, eval_time: 9m, exp_alerts: [] }
      - alertname: KilnMetricsAbsent
        eval_time: 10m
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: "There are no metrics of kiln doctor. Check its timer and node_exporter."

  - name: one of two files disappears
    interval: 1m
    input_series:
      - series: 'kiln_doctor_last_run_timestamp_seconds{cluster="edge",config="/e"}'
        values: 0 60 stale
      - series: 'kiln_doctor_last_run_timestamp_seconds{cluster="lab",config="/l"}'
        values: 0+60x30
    alert_rule_test:
      - { alertname: KilnMetricsVanished, eval_time: 11m, exp_alerts: [] }
      - alertname: KilnMetricsVanished
        eval_time: 12m
        exp_alerts:
          - exp_labels: { severity: critical, config: /e }
            exp_annotations:
              summary: "The metrics of /e have disappeared. Check the text file and node_exporter."
      - { alertname: KilnMetricsAbsent, eval_time: 12m, exp_alerts: [] }

  - name: the configuration becomes invalid, so the cluster label is lost
    interval: 1m
    input_series:
      - series: 'kiln_doctor_last_run_timestamp_seconds{cluster="edge",config="/e"}'
        values: 0 60 stale
      - series: 'kiln_doctor_last_run_timestamp_seconds{config="/e"}'
        values: _ _ 120+60x30
      - series: 'kiln_doctor_completed{cluster="edge",config="/e"}'
        values: 1 1 stale
      - series: 'kiln_doctor_completed{config="/e"}'
        values: _ _ 0+0x30
    alert_rule_test:
      - { alertname: KilnDoctorIncomplete, eval_time: 4m, exp_alerts: [] }
      - alertname: KilnDoctorIncomplete
        eval_time: 5m
        exp_alerts:
          - exp_labels: { severity: critical, config: /e }
            exp_annotations:
              summary: "kiln doctor cannot check /e. The journal of its service has the error."
      - { alertname: KilnMetricsVanished, eval_time: 30m, exp_alerts: [] }

  - name: a watcher stops
    interval: 1m
    input_series:
      - series: 'kiln_watch_last_run_timestamp_seconds{cluster="edge"}'
        values: 0+0x70
    alert_rule_test:
      - { alertname: KilnWatchStale, eval_time: 60m, exp_alerts: [] }
      - alertname: KilnWatchStale
        eval_time: 61m
        exp_alerts:
          - exp_labels: { severity: warning, cluster: edge }
            exp_annotations:
              summary: "edge: kiln watch has not finished a pass for an hour."

  - name: findings
    interval: 1m
    input_series:
      - series: 'kiln_doctor_check_findings{cluster="edge",config="/e",check="units",verdict="fail"}'
        values: 2+0x40
      - series: 'kiln_doctor_check_findings{cluster="edge",config="/e",check="mtu",verdict="fail"}'
        values: 0+0x40
      - series: 'kiln_doctor_check_findings{cluster="edge",config="/e",check="units",verdict="unknown"}'
        values: 2+0x40
      - series: 'kiln_doctor_check_findings{cluster="edge",config="/e",check="mtu",verdict="unknown"}'
        values: 0+0x40
      - series: 'kiln_doctor_check_findings{cluster="edge",config="/e",check="units",verdict="warn"}'
        values: 2+0x40
      - series: 'kiln_doctor_check_findings{cluster="edge",config="/e",check="mtu",verdict="warn"}'
        values: 0+0x40
    alert_rule_test:
      - { alertname: KilnCheckFailed, eval_time: 2m, exp_alerts: [] }
      - alertname: KilnCheckFailed
        eval_time: 3m
        exp_alerts:
          - exp_labels: { severity: critical, cluster: edge, config: /e, check: units, verdict: fail }
            exp_annotations:
              summary: "edge: the check units fails. Run kiln doctor for the fix."
      - { alertname: KilnCheckUnknown, eval_time: 9m, exp_alerts: [] }
      - alertname: KilnCheckUnknown
        eval_time: 10m
        exp_alerts:
          - exp_labels: { severity: warning, cluster: edge, config: /e, check: units, verdict: unknown }
            exp_annotations:
              summary: "edge: the check units has no result. Run kiln doctor for the cause."
      - { alertname: KilnCheckWarning, eval_time: 29m, exp_alerts: [] }
      - alertname: KilnCheckWarning
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: warning, cluster: edge, config: /e, check: units, verdict: warn }
            exp_annotations:
              summary: "edge: the check units has warnings. Run kiln doctor for the fix."

  - name: a member is down in one run only
    interval: 1m
    input_series:
      - series: 'kiln_doctor_raft_member_up{cluster="edge",config="/e",database="OVN_Northbound",node="n1"}'
        values: 1 0 0 0 1 1
    alert_rule_test:
      - { alertname: KilnDatabaseMemberDown, eval_time: 3m, exp_alerts: [] }
      - { alertname: KilnDatabaseMemberDown, eval_time: 4m, exp_alerts: [] }

  # In each of these, n1 is healthy, n2 is not, and n3 is in maintenance, as is the n2 of another deployment.
  - name: unreachable nodes
    interval: 1m
    input_series:
      - series: 'kiln_doctor_node_up{cluster="edge",config="/e",node="n1"}'
        values: 1+0x20
      - series: 'kiln_doctor_node_up{cluster="edge",config="/e",node="n2"}'
        values: 0+0x20
      - series: 'kiln_doctor_node_up{cluster="edge",config="/e",node="n3"}'
        values: 0+0x20
      - series: 'kiln_doctor_node_maintenance{cluster="edge",config="/e",node="n2"}'
        values: 0+0x20
      - series: 'kiln_doctor_node_maintenance{cluster="edge",config="/e",node="n3"}'
        values: 1+0x20
      - series: 'kiln_doctor_node_maintenance{cluster="lab",config="/l",node="n2"}'
        values: 1+0x20
    alert_rule_test:
      - { alertname: KilnNodeUnreachable, eval_time: 2m, exp_alerts: [] }
      - alertname: KilnNodeUnreachable
        eval_time: 3m
        exp_alerts:
          - exp_labels: { severity: critical, cluster: edge, config: /e, node: n2 }
            exp_annotations:
              summary: "edge: kiln cannot inspect n2."

  - name: members that are down
    interval: 1m
    input_series:
      - series: 'kiln_doctor_raft_member_up{cluster="edge",config="/e",node="n1",database="OVN_Northbound"}'
        values: 1+0x20
      - series: 'kiln_doctor_raft_member_up{cluster="edge",config="/e",node="n2",database="OVN_Northbound"}'
        values: 0+0x20
      - series: 'kiln_doctor_raft_member_up{cluster="edge",config="/e",node="n3",database="OVN_Northbound"}'
        values: 0+0x20
      - series: 'kiln_doctor_node_maintenance{cluster="edge",config="/e",node="n2"}'
        values: 0+0x20
      - series: 'kiln_doctor_node_maintenance{cluster="edge",config="/e",node="n3"}'
        values: 1+0x20
      - series: 'kiln_doctor_node_maintenance{cluster="lab",config="/l",node="n2"}'
        values: 1+0x20
    alert_rule_test:
      - { alertname: KilnDatabaseMemberDown, eval_time: 2m, exp_alerts: [] }
      - alertname: KilnDatabaseMemberDown
        eval_time: 3m
        exp_alerts:
          - exp_labels: { severity: critical, cluster: edge, config: /e, node: n2, database: OVN_Northbound }
            exp_annotations:
              summary: "edge: the member of OVN_Northbound on n2 is down or unreachable."

  - name: members that lag
    interval: 1m
    input_series:
      - series: 'kiln_doctor_raft_lag_entries{cluster="edge",config="/e",node="n1",database="OVN_Northbound"}'
        values: 1000+0x20
      - series: 'kiln_doctor_raft_lag_entries{cluster="edge",config="/e",node="n2",database="OVN_Northbound"}'
        values: 1001+0x20
      - series: 'kiln_doctor_raft_lag_entries{cluster="edge",config="/e",node="n3",database="OVN_Northbound"}'
        values: 1001+0x20
      - series: 'kiln_doctor_node_maintenance{cluster="edge",config="/e",node="n2"}'
        values: 0+0x20
      - series: 'kiln_doctor_node_maintenance{cluster="edge",config="/e",node="n3"}'
        values: 1+0x20
      - series: 'kiln_doctor_node_maintenance{cluster="lab",config="/l",node="n2"}'
        values: 1+0x20
    alert_rule_test:
      - { alertname: KilnDatabaseMemberLagging, eval_time: 9m, exp_alerts: [] }
      - alertname: KilnDatabaseMemberLagging
        eval_time: 10m
        exp_alerts:
          - exp_labels: { severity: warning, cluster: edge, config: /e, node: n2, database: OVN_Northbound }
            exp_annotations:
              summary: "edge: the member of OVN_Northbound on n2 lags behind the leader."

  - name: stopped instances of ovn-northd
    interval: 1m
    input_series:
      - series: 'kiln_doctor_northd_up{cluster="edge",config="/e",node="n1"}'
        values: 1+0x20
      - series: 'kiln_doctor_northd_up{cluster="edge",config="/e",node="n2"}'
        values: 0+0x20
      - series: 'kiln_doctor_northd_up{cluster="edge",config="/e",node="n3"}'
        values: 0+0x20
      - series: 'kiln_doctor_node_maintenance{cluster="edge",config="/e",node="n2"}'
        values: 0+0x20
      - series: 'kiln_doctor_node_maintenance{cluster="edge",config="/e",node="n3"}'
        values: 1+0x20
      - series: 'kiln_doctor_node_maintenance{cluster="lab",config="/l",node="n2"}'
        values: 1+0x20
    alert_rule_test:
      - { alertname: KilnNorthdDown, eval_time: 2m, exp_alerts: [] }
      - alertname: KilnNorthdDown
        eval_time: 3m
        exp_alerts:
          - exp_labels: { severity: warning, cluster: edge, config: /e, node: n2 }
            exp_annotations:
              summary: "edge: ovn-northd on n2 is stopped, paused or not responding."

  - name: disconnected chassis
    interval: 1m
    input_series:
      - series: 'kiln_doctor_controller_connected{cluster="edge",config="/e",node="n1"}'
        values: 1+0x20
      - series: 'kiln_doctor_controller_connected{cluster="edge",config="/e",node="n2"}'
        values: 0+0x20
      - series: 'kiln_doctor_controller_connected{cluster="edge",config="/e",node="n3"}'
        values: 0+0x20
      - series: 'kiln_doctor_node_maintenance{cluster="edge",config="/e",node="n2"}'
        values: 0+0x20
      - series: 'kiln_doctor_node_maintenance{cluster="edge",config="/e",node="n3"}'
        values: 1+0x20
      - series: 'kiln_doctor_node_maintenance{cluster="lab",config="/l",node="n2"}'
        values: 1+0x20
    alert_rule_test:
      - { alertname: KilnControllerDisconnected, eval_time: 2m, exp_alerts: [] }
      - alertname: KilnControllerDisconnected
        eval_time: 3m
        exp_alerts:
          - exp_labels: { severity: critical, cluster: edge, config: /e, node: n2 }
            exp_annotations:
              summary: "edge: ovn-controller on n2 is not connected to the southbound database."

  - name: chassis that lag
    interval: 1m
    input_series:
      - series: 'kiln_doctor_controller_lag{cluster="edge",config="/e",node="n1"}'
        values: 0+0x20
      - series: 'kiln_doctor_controller_lag{cluster="edge",config="/e",node="n2"}'
        values: 1+0x20
      - series: 'kiln_doctor_controller_lag{cluster="edge",config="/e",node="n3"}'
        values: 1+0x20
      - series: 'kiln_doctor_node_maintenance{cluster="edge",config="/e",node="n2"}'
        values: 0+0x20
      - series: 'kiln_doctor_node_maintenance{cluster="edge",config="/e",node="n3"}'
        values: 1+0x20
      - series: 'kiln_doctor_node_maintenance{cluster="lab",config="/l",node="n2"}'
        values: 1+0x20
    alert_rule_test:
      - { alertname: KilnControllerLagging, eval_time: 9m, exp_alerts: [] }
      - alertname: KilnControllerLagging
        eval_time: 10m
        exp_alerts:
          - exp_labels: { severity: warning, cluster: edge, config: /e, node: n2 }
            exp_annotations:
              summary: "edge: ovn-controller on n2 has not processed the latest changes."

  - name: certificates with 15 and 13 days
    interval: 1m
    input_series:
      - series: 'kiln_doctor_certificate_expiry_timestamp_seconds{cluster="edge",config="/e",node="n1",name="ovn-controller",source="file"}'
        values: 1296000+0x20
      - series: 'kiln_doctor_certificate_expiry_timestamp_seconds{cluster="edge",config="/e",node="n2",name="ovn-controller",source="file"}'
        values: 1123200+0x20
      - series: 'kiln_doctor_certificate_expiry_timestamp_seconds{cluster="edge",config="/e",node="n3",name="ovn-controller",source="file"}'
        values: 1123200+0x20
      - series: 'kiln_doctor_node_maintenance{cluster="edge",config="/e",node="n2"}'
        values: 0+0x20
      - series: 'kiln_doctor_node_maintenance{cluster="edge",config="/e",node="n3"}'
        values: 1+0x20
      - series: 'kiln_doctor_node_maintenance{cluster="lab",config="/l",node="n2"}'
        values: 1+0x20
    alert_rule_test:
      - { alertname: KilnCertificateExpiring, eval_time: 2m, exp_alerts: [] }
      - alertname: KilnCertificateExpiring
        eval_time: 3m
        exp_alerts:
          - exp_labels: { severity: warning, cluster: edge, config: /e, node: n2, name: ovn-controller }
            exp_annotations:
              summary: "edge: the certificate ovn-controller on n2 has less than 14 days left."

  - name: certificates with 4 and 2 days
    interval: 1m
    input_series:
      - series: 'kiln_doctor_certificate_expiry_timestamp_seconds{cluster="edge",config="/e",node="n1",name="ovn-northbound",source="served"}'
        values: 345600+0x20
      - series: 'kiln_doctor_certificate_expiry_timestamp_seconds{cluster="edge",config="/e",node="n2",name="ovn-northbound",source="served"}'
        values: 172800+0x20
      - series: 'kiln_doctor_certificate_expiry_timestamp_seconds{cluster="edge",config="/e",node="n3",name="ovn-northbound",source="served"}'
        values: 172800+0x20
      - series: 'kiln_doctor_node_maintenance{cluster="edge",config="/e",node="n2"}'
        values: 0+0x20
      - series: 'kiln_doctor_node_maintenance{cluster="edge",config="/e",node="n3"}'
        values: 1+0x20
      - series: 'kiln_doctor_node_maintenance{cluster="lab",config="/l",node="n2"}'
        values: 1+0x20
    alert_rule_test:
      - { alertname: KilnCertificateExpiryImminent, eval_time: 2m, exp_alerts: [] }
      - alertname: KilnCertificateExpiryImminent
        eval_time: 3m
        exp_alerts:
          - exp_labels: { severity: critical, cluster: edge, config: /e, node: n2, name: ovn-northbound }
            exp_annotations:
              summary: "edge: the certificate ovn-northbound on n2 has less than 3 days left."

  - name: BGP sessions
    interval: 1m
    input_series:
      - series: 'kiln_doctor_bgp_session_up{cluster="edge",config="/e",node="n1",interface="eth2"}'
        values: 1+0x20
      - series: 'kiln_doctor_bgp_session_up{cluster="edge",config="/e",node="n2",interface="eth2"}'
        values: 0+0x20
      - series: 'kiln_doctor_bgp_session_up{cluster="edge",config="/e",node="n3",interface="eth2"}'
        values: 0+0x20
      - series: 'kiln_doctor_node_maintenance{cluster="edge",config="/e",node="n2"}'
        values: 0+0x20
      - series: 'kiln_doctor_node_maintenance{cluster="edge",config="/e",node="n3"}'
        values: 1+0x20
      - series: 'kiln_doctor_node_maintenance{cluster="lab",config="/l",node="n2"}'
        values: 1+0x20
    alert_rule_test:
      - { alertname: KilnBgpSessionDown, eval_time: 2m, exp_alerts: [] }
      - alertname: KilnBgpSessionDown
        eval_time: 3m
        exp_alerts:
          - exp_labels: { severity: warning, cluster: edge, config: /e, node: n2, interface: eth2 }
            exp_annotations:
              summary: "edge: a BGP session of n2 on eth2 is down."

  - name: a database loses its leader
    interval: 1m
    input_series:
      - series: 'kiln_doctor_raft_has_leader{cluster="edge",config="/e",database="OVN_Northbound"}'
        values: 1+0x5 0+0x5
    alert_rule_test:
      - { alertname: KilnDatabaseNoLeader, eval_time: 5m, exp_alerts: [] }
      - alertname: KilnDatabaseNoLeader
        eval_time: 9m
        exp_alerts:
          - exp_labels: { severity: critical, cluster: edge, config: /e, database: OVN_Northbound }
            exp_annotations:
              summary: "edge: no reachable member of OVN_Northbound has a leader."

  - name: one ovn-northd is active, then none, then two
    interval: 1m
    input_series:
      - series: 'kiln_doctor_northd_active{cluster="edge",config="/e",node="n1"}'
        values: 1+0x5 0+0x5 1+0x5
      - series: 'kiln_doctor_northd_active{cluster="edge",config="/e",node="n2"}'
        values: 0+0x11 1+0x5
    alert_rule_test:
      - { alertname: KilnNorthdNotActive, eval_time: 5m, exp_alerts: [] }
      - alertname: KilnNorthdNotActive
        eval_time: 9m
        exp_alerts:
          - exp_labels: { severity: critical, cluster: edge, config: /e }
            exp_annotations:
              summary: "edge: 0 instances of ovn-northd are active on the reachable nodes, instead of one."
      - alertname: KilnNorthdNotActive
        eval_time: 15m
        exp_alerts:
          - exp_labels: { severity: critical, cluster: edge, config: /e }
            exp_annotations:
              summary: "edge: 2 instances of ovn-northd are active on the reachable nodes, instead of one."

  - name: ovn-northd falls behind
    interval: 1m
    input_series:
      - series: 'kiln_doctor_northd_lag{cluster="edge",config="/e"}'
        values: 0+0x11 1+0x11
    alert_rule_test:
      - { alertname: KilnNorthdLagging, eval_time: 11m, exp_alerts: [] }
      - alertname: KilnNorthdLagging
        eval_time: 22m
        exp_alerts:
          - exp_labels: { severity: critical, cluster: edge, config: /e }
            exp_annotations:
              summary: "edge: ovn-northd has not processed the latest changes."

  - name: gateways
    interval: 1m
    input_series:
      - series: 'kiln_doctor_gateways{cluster="edge",config="/e",state="maintenance"}'
        values: 1+0x11
      - series: 'kiln_doctor_gateways{cluster="edge",config="/e",state="unbound"}'
        values: 0+0x5 2+0x5
    alert_rule_test:
      - { alertname: KilnGatewayUnbound, eval_time: 5m, exp_alerts: [] }
      - alertname: KilnGatewayUnbound
        eval_time: 9m
        exp_alerts:
          - exp_labels: { severity: critical, cluster: edge, config: /e, state: unbound }
            exp_annotations:
              summary: "edge: gateways without an active chassis: 2. kiln status lists them."

  - name: the host of a gateway and of all backends dies
    interval: 1m
    input_series:
      - series: 'kiln_doctor_gateways{cluster="edge",config="/e",state="unknown"}'
        values: 0+0x5 1+0x5
      - series: 'kiln_doctor_vips{cluster="edge",config="/e",state="unknown"}'
        values: 0+0x5 2+0x5
    alert_rule_test:
      - { alertname: KilnGatewayUnknown, eval_time: 8m, exp_alerts: [] }
      - alertname: KilnGatewayUnknown
        eval_time: 9m
        exp_alerts:
          - exp_labels: { severity: critical, cluster: edge, config: /e, state: unknown }
            exp_annotations:
              summary: "edge: gateways whose chassis may be dead or whose binding is unreadable: 1. kiln status lists them."
      - { alertname: KilnVipUnknown, eval_time: 8m, exp_alerts: [] }
      - alertname: KilnVipUnknown
        eval_time: 9m
        exp_alerts:
          - exp_labels: { severity: warning, cluster: edge, config: /e, state: unknown }
            exp_annotations:
              summary: "edge: VIPs without a backend that is known to be live: 2. kiln status lists them."

  - name: one bad result is ignored if the next run takes 50 seconds, but not if it takes 70
    interval: 5s
    input_series:
      - series: 'kiln_doctor_completed{config="/fast"}'
        values: 0+0x34 1+0x12
      - series: 'kiln_doctor_completed{config="/slow"}'
        values: 0+0x38 1+0x8
    alert_rule_test:
      - alertname: KilnDoctorIncomplete
        eval_time: 3m
        exp_alerts:
          - exp_labels: { severity: critical, config: /slow }
            exp_annotations:
              summary: "kiln doctor cannot check /slow. The journal of its service has the error."

  - name: load balancers
    interval: 1m
    input_series:
      - series: 'kiln_doctor_vips{cluster="edge",config="/e",state="up"}'
        values: 3+0x23
      - series: 'kiln_doctor_vips{cluster="edge",config="/e",state="down"}'
        values: 0+0x11 1+0x11
      - series: 'kiln_doctor_backends{cluster="edge",config="/e",state="online"}'
        values: 5+0x23
      - series: 'kiln_doctor_backends{cluster="edge",config="/e",state="down"}'
        values: 0+0x11 1+0x11
      - series: 'kiln_doctor_backends{cluster="edge",config="/e",state="offline"}'
        values: 0+0x11 2+0x11
    alert_rule_test:
      - { alertname: KilnVipDown, eval_time: 11m, exp_alerts: [] }
      - alertname: KilnVipDown
        eval_time: 15m
        exp_alerts:
          - exp_labels: { severity: warning, cluster: edge, config: /e, state: down }
            exp_annotations:
              summary: "edge: VIPs without a live backend: 1. kiln status lists them."
      - { alertname: KilnBackendDown, eval_time: 11m, exp_alerts: [] }
      - alertname: KilnBackendDown
        eval_time: 22m
        exp_alerts:
          - exp_labels: { severity: warning, cluster: edge, config: /e }
            exp_annotations:
              summary: "edge: backends that are down or offline: 3. kiln status lists them."
