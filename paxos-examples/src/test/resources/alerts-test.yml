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
