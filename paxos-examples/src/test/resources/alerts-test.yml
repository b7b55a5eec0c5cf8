# SPDX-License-Identifier: Apache-2.0
# Checks the levels at which the alerts fire, with "promtool test rules".
rule_files: [../../../../docs/alerts.yml]
evaluation_interval: 30s
tests:
  - interval: 1m
    input_series:
      - {series: paxos_skips_total, values: 0+0x30 1+0x30}
    promql_expr_test:
      - expr: count(ALERTS{alertname="PaxosCommandSkipped",alertstate="firing"}) or vector(0)
        eval_time: 40m30s
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: paxos_sessions, values: 49152+0x60}
    promql_expr_test:
      - expr: count(ALERTS{alertname="PaxosManySessions",alertstate="firing"}) or vector(0)
        eval_time: 40m30s
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: paxos_sessions, values: 39000+0x60}
    promql_expr_test:
      - expr: count(ALERTS{alertname="PaxosManySessions",alertstate="firing"}) or vector(0)
        eval_time: 40m30s
        exp_samples: [{labels: "{}", value: 0}]
  - interval: 1m
    input_series:
      - {series: paxos_elections_total, values: 1+0x30 2 3 4+0x30}
    promql_expr_test:
      - expr: count(ALERTS{alertname="PaxosFrequentElections",alertstate="firing"}) or vector(0)
        eval_time: 40m30s
        exp_samples: [{labels: "{}", value: 0}]
  - interval: 1m
    input_series:
      - {series: paxos_elections_total, values: 1+0x30 2 3 4 5+0x30}
    promql_expr_test:
      - expr: count(ALERTS{alertname="PaxosFrequentElections",alertstate="firing"}) or vector(0)
        eval_time: 40m30s
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: paxos_store_bytes, values: 91+0x60}
      - {series: paxos_store_limit_bytes, values: 100+0x60}
    promql_expr_test:
      - expr: count(ALERTS{alertname="PaxosStoreAlmostFull",alertstate="firing"}) or vector(0)
        eval_time: 40m30s
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: paxos_store_bytes, values: 89+0x60}
      - {series: paxos_store_limit_bytes, values: 100+0x60}
    promql_expr_test:
      - expr: count(ALERTS{alertname="PaxosStoreAlmostFull",alertstate="firing"}) or vector(0)
        eval_time: 40m30s
        exp_samples: [{labels: "{}", value: 0}]
  - interval: 1m
    input_series:
      - {series: paxos_store_bytes, values: 100+0x60}
      - {series: paxos_store_limit_bytes, values: 100+0x60}
    promql_expr_test:
      - expr: count(ALERTS{alertname="PaxosStoreFull",alertstate="firing"}) or vector(0)
        eval_time: 40m30s
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: paxos_refusals_total, values: 0+5x60}
    promql_expr_test:
      - expr: count(ALERTS{alertname="PaxosRequestsRefused",alertstate="firing"}) or vector(0)
        eval_time: 40m30s
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: paxos_clients_closed_total, values: 0+0x35 1+0x30}
    promql_expr_test:
      - expr: count(ALERTS{alertname="PaxosClientsClosed",alertstate="firing"}) or vector(0)
        eval_time: 40m30s
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: paxos_diverged, values: 1+0x60}
    promql_expr_test:
      - expr: count(ALERTS{alertname="PaxosStateDiverged",alertstate="firing"}) or vector(0)
        eval_time: 40m30s
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: 'paxos_leader{cluster="a",node="n1",group="1"}', values: 1+0x60}
      - {series: 'paxos_leader{cluster="a",node="n1",group="2"}', values: 1+0x60}
      - {series: 'paxos_leader{cluster="a",node="n1",group="3"}', values: 0+0x60}
      - {series: 'paxos_disk_free_bytes{cluster="a",node="n1"}', values: 2000000000+0x60}
      - {series: 'paxos_snapshot_bytes{cluster="a",node="n1",group="1"}', values: 1000000000+0x60}
      - {series: 'paxos_snapshot_bytes{cluster="a",node="n1",group="2"}', values: 1000+0x60}
      - {series: 'paxos_groups_failed{cluster="a",node="n1"}', values: 1+0x60}
    promql_expr_test:
      - expr: count by (alertname, group) (ALERTS{alertstate="firing"})
        eval_time: 40m30s
        exp_samples:
          - {labels: '{alertname="PaxosNoSingleLeader",group="3"}', value: 1}
          - {labels: '{alertname="PaxosLowDiskSpace"}', value: 1}
          - {labels: '{alertname="PaxosGroupFailed"}', value: 1}
  # A host fires once for its sessions and its disk. The sessions of n2 reach the level only with group 0.
  - interval: 1m
    input_series:
      - {series: 'paxos_sessions{cluster="a",node="n1",group="1"}', values: 21000+0x90}
      - {series: 'paxos_disk_fit{cluster="a",node="n1",group="1"}', values: 0+0x90}
      - {series: 'paxos_sessions{cluster="a",node="n1",group="2"}', values: 21000+0x90}
      - {series: 'paxos_disk_fit{cluster="a",node="n1",group="2"}', values: 0+0x90}
      - {series: 'paxos_sessions{cluster="a",node="n2",group="0"}', values: 100+0x90}
      - {series: 'paxos_sessions{cluster="a",node="n2",group="1"}', values: 39990+0x90}
    promql_expr_test:
      - expr: count by (alertname, node, group, reader) (ALERTS{alertstate="firing"})
        eval_time: 80m30s
        exp_samples:
          - {labels: '{alertname="PaxosManySessions",node="n1"}', value: 1}
          - {labels: '{alertname="PaxosDiskUnhealthy",node="n1"}', value: 1}
  # A host that is not ready does not fire again for each replica.
  - interval: 1m
    input_series:
      - {series: 'paxos_ready{cluster="a",node="n1"}', values: 1+0x90}
      - {series: 'paxos_group_ready{cluster="a",node="n1",group="1"}', values: 1+0x90}
      - {series: 'paxos_group_ready{cluster="a",node="n1",group="2"}', values: 0+0x90}
      - {series: 'paxos_ready{cluster="a",node="n2"}', values: 0+0x90}
      - {series: 'paxos_group_ready{cluster="a",node="n2",group="2"}', values: 0+0x90}
      - {series: 'paxos_groups_stopped{cluster="a",node="n1"}', values: 1+0x90}
      - {series: 'paxos_groups_stopped{cluster="a",node="n2"}', values: 1+0x90}
    promql_expr_test:
      - expr: count by (alertname, node, group, reader) (ALERTS{alertstate="firing"})
        eval_time: 80m30s
        exp_samples:
          - {labels: '{alertname="PaxosReplicaNotReady",node="n1",group="2"}', value: 1}
          - {labels: '{alertname="PaxosNotReady",node="n2"}', value: 1}
          - {labels: '{alertname="PaxosGroupStopped"}', value: 1}
  # Many short pauses in a row do not fire.
  - interval: 1m
    input_series:
      - {series: 'paxos_groups_paused_seconds{cluster="stuck",node="n1"}', values: 0+60x9}
      - {series: 'paxos_groups_paused_seconds{cluster="stuck",node="n2"}', values: 0+60x9}
      - {series: 'paxos_groups_paused_seconds{cluster="growing",node="n1"}', values: 15+0x9}
    promql_expr_test:
      - expr: count by (alertname, cluster) (ALERTS{alertstate="firing"})
        eval_time: 5m30s
        exp_samples:
          - {labels: '{alertname="PaxosSplitStuck",cluster="stuck"}', value: 1}
  # A busy group always has young locks and messages.
  - interval: 1m
    input_series:
      - {series: 'paxos_group_lock_age_seconds{group="1",node="n1"}', values: 0+60x9}
      - {series: 'paxos_group_lock_age_seconds{group="1",node="n2"}', values: 0+60x9}
      - {series: 'paxos_group_lock_age_seconds{group="2",node="n1"}', values: 1+0x9}
      - {series: 'paxos_group_outbox_age_seconds{group="2",node="n1"}', values: 3+0x9}
      - {series: 'paxos_group_outbox_age_seconds{group="3",node="n1"}', values: 0+60x9}
      - {series: 'paxos_group_outbox_full{group="2",node="n1"}', values: 0+0x9}
      - {series: 'paxos_group_outbox_full{group="other",node="n1"}', values: 2+0x9}
    promql_expr_test:
      - expr: count by (alertname, group) (ALERTS{alertstate="firing"})
        eval_time: 5m30s
        exp_samples:
          - {labels: '{alertname="PaxosOldLock",group="1"}', value: 1}
          - {labels: '{alertname="PaxosOutboxStuck",group="3"}', value: 1}
          - {labels: '{alertname="PaxosOutboxFull",group="other"}', value: 1}
  # Only the dead reader fires. The others are idle, or catch up from time to time.
  - interval: 1m
    input_series:
      - {series: 'paxos_log_hold_lag{cluster="a",node="n1",group="1",reader="dead"}', values: 0+9x90}
      - {series: 'paxos_log_hold_lag{cluster="a",node="n1",group="1",reader="idle"}', values: 1+0x90}
      - {series: 'paxos_log_hold_lag{cluster="a",node="n1",group="1",reader="batch"}', values: 0+1x30 0+9x60}
      - {series: 'paxos_log_hold_bytes{cluster="a",node="n1",group="1",reader="dead"}', values: 51+0x90}
      - {series: 'paxos_log_hold_limit_bytes{cluster="a",node="n1",group="1",reader="dead"}', values: 100+0x90}
      - {series: 'paxos_log_hold_bytes{cluster="a",node="n1",group="1",reader="batch"}', values: 49+0x90}
      - {series: 'paxos_log_hold_limit_bytes{cluster="a",node="n1",group="1",reader="batch"}', values: 100+0x90}
      - {series: 'paxos_log_holds_dropped_total{cluster="a",node="n1",group="2"}', values: 0+0x70 1+0x20}
      - {series: 'paxos_log_holds_dropped_total{cluster="a",node="n1",group="3"}', values: 0 1+0x90}
    promql_expr_test:
      - expr: count by (alertname, node, group, reader) (ALERTS{alertstate="firing"})
        eval_time: 80m30s
        exp_samples:
          - {labels: '{alertname="PaxosReaderFallsBehind",node="n1",group="1",reader="dead"}', value: 1}
          - {labels: '{alertname="PaxosHoldNearLimit",node="n1",group="1",reader="dead"}', value: 1}
          - {labels: '{alertname="PaxosHoldDropped",node="n1",group="2"}', value: 1}
  - interval: 1m
    input_series:
      - {series: 'paxos_health_problems{cluster="a",node="n1",code="quota"}', values: 1+0x20}
      - {series: 'paxos_health_problems{cluster="b",node="n1",code="quota"}', values: 0+0x20}
      - {series: 'paxos_quota_refusals_total{cluster="a",node="n1"}', values: 0+0x6 1+0x13}
      - {series: 'paxos_quota_refusals_total{cluster="b",node="n1"}', values: 7+0x20}
    promql_expr_test:
      - expr: count by (alertname, cluster) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - {labels: '{alertname="PaxosQuotaAlmostFull",cluster="a"}', value: 1}
          - {labels: '{alertname="PaxosQuotaFull",cluster="a"}', value: 1}
      - expr: count by (alertname, cluster) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="PaxosQuotaAlmostFull",cluster="a"}', value: 1}
  - interval: 1m
    input_series:
      - {series: 'paxos_queue_items{cluster="a",node="n1",queue="mails",state="failed"}', values: 1+0x10}
      - {series: 'paxos_queue_items{cluster="a",node="n1",queue="hooks",state="due"}', values: 9+0x10}
      - {series: 'paxos_queue_delay_seconds{cluster="a",node="n1",queue="hooks"}', values: 301+0x10}
      - {series: 'paxos_queue_delay_seconds{cluster="a",node="n1",queue="mails"}', values: 900+0x10}
      - {series: 'paxos_queue_delay_seconds{cluster="a",node="n2",queue="mails"}', values: 300+0x10}
      - {series: 'paxos_queue_held_seconds{cluster="a",node="n1",queue="hooks"}', values: 3601+0x10}
      - {series: 'paxos_queue_held_seconds{cluster="a",node="n2",queue="hooks"}', values: 5+0x10}
      - {series: 'paxos_queue_held_seconds{cluster="a",node="n1",queue="mails"}', values: 3600+0x10}
    promql_expr_test:
      - expr: count by (alertname, queue) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - {labels: '{alertname="PaxosQueueItemsFailed",queue="mails"}', value: 1}
          - {labels: '{alertname="PaxosQueueDelayed",queue="hooks"}', value: 1}
          - {labels: '{alertname="PaxosQueueHandlerHangs",queue="hooks"}', value: 1}
  - interval: 1m
    input_series:
      - {series: 'paxos_unknown_slots{cluster="a",node="n1",group="7"}', values: 3+0x20}
      - {series: 'paxos_unknown_slots{cluster="a",node="n2"}', values: 4+0x20}
    alert_rule_test:
      - alertname: PaxosDamagedLog
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: critical, cluster: a, node: n1, group: "7"}
            exp_annotations:
              summary: n1 of a group 7 has lost 3 slots to damage
              description: &repair Start all other members, so that they can send the values. Then check the disk.
          - exp_labels: {severity: critical, cluster: a, node: n2}
            exp_annotations: {summary: n2 of a has lost 4 slots to damage, description: *repair}
  - interval: 1m
    input_series:
      - {series: 'paxos_slots_chosen{node="n1"}', values: 100+100x20}
      - {series: 'paxos_slots_applied{node="n1"}', values: 10+100x20}
      - {series: 'paxos_slots_chosen{node="n2"}', values: 100+100x20}
      - {series: 'paxos_slots_applied{node="n2"}', values: 100+40x20}
      - {series: 'paxos_slots_chosen{node="n3"}', values: 100+0x20}
      - {series: 'paxos_slots_applied{node="n3"}', values: 100+0x20}
    promql_expr_test:
      - expr: count by (alertname, node) (ALERTS{alertstate="firing"})
        eval_time: 15m30s
        exp_samples: [{labels: '{alertname="PaxosApplyFallsBehind",node="n2"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: paxos_tasks_failing, values: 0+0x30 1+0x30}
    promql_expr_test:
      - expr: count(ALERTS{alertname="PaxosTaskFailing",alertstate="firing"}) or vector(0)
        eval_time: 40m30s
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: paxos_tasks_failing, values: 0+0x38 1+0x30}
    promql_expr_test:
      - expr: count(ALERTS{alertname="PaxosTaskFailing",alertstate="firing"}) or vector(0)
        eval_time: 40m30s
        exp_samples: [{labels: "{}", value: 0}]
  - interval: 1m
    input_series:
      - {series: paxos_health_reasons, values: 1+0x60}
    promql_expr_test:
      - expr: count(ALERTS{alertname="PaxosLastingProblem",alertstate="firing"}) or vector(0)
        eval_time: 40m30s
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: 'paxos_health_reasons', values: 2+0x1500}
      - {series: 'paxos_health_problems{code="confirmation_due"}', values: 1+0x1500}
      - {series: 'paxos_health_problems{code="bytes_differ"}', values: 1+0x1500}
      - {series: 'paxos_health_problems{code="open_port"}', values: 1+0x1500}
      - {series: 'paxos_health_problems{code="disk"}', values: 0+0x1500}
    promql_expr_test:
      - expr: count(ALERTS{severity!="info",alertstate="firing"}) or vector(0)
        eval_time: 40m30s
        exp_samples: [{labels: "{}", value: 0}]
      - expr: count(ALERTS{alertname="PaxosStateBytesDiffer",alertstate="firing"}) or vector(0)
        eval_time: 40m30s
        exp_samples: [{labels: "{}", value: 1}]
      - expr: count(ALERTS{alertname="PaxosConfirmationDue",alertstate="firing"}) or vector(0)
        eval_time: 40m30s
        exp_samples: [{labels: "{}", value: 0}]
      - expr: count(ALERTS{alertname="PaxosConfirmationDue",alertstate="firing"}) or vector(0)
        eval_time: 24h30m
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: 'paxos_health_reasons', values: 3+0x60}
      - {series: 'paxos_health_problems{code="confirmation_due"}', values: 1+0x60}
      - {series: 'paxos_health_problems{code="command_failed"}', values: 1+0x60}
      - {series: 'paxos_health_problems{code="diverged"}', values: 1+0x60}
    promql_expr_test:
      - expr: count(ALERTS{alertname="PaxosLastingProblem",alertstate="firing"}) or vector(0)
        eval_time: 40m30s
        exp_samples: [{labels: "{}", value: 2}]
      - expr: count(ALERTS{alertname="PaxosCommandFailed",alertstate="firing"}) or vector(0)
        eval_time: 2m30s
        exp_samples: [{labels: "{}", value: 1}]
      - expr: count(ALERTS{alertname="PaxosStateDiverged",alertstate="firing"}) or vector(0)
        eval_time: 2m30s
        exp_samples: [{labels: "{}", value: 1}]
