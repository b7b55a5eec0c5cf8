# SPDX-License-Identifier: Apache-2.0
# Checks the levels at which the alerts fire, with "promtool test rules".
rule_files: [../../../../docs/alerts.yml]
evaluation_interval: 30s
tests:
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
