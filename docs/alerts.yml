# SPDX-License-Identifier: Apache-2.0
# Alert rules for Prometheus: see one-log/monitoring.md. The first rule expects a scrape job named "paxos".
# With groups, a rule about one replica names its group. A rule about a host fires once for all its replicas.
groups:
  - name: paxos
    rules:
      - alert: PaxosNodeDown
        expr: up{job="paxos"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Prometheus cannot scrape {{ $labels.instance }}"
          description: Read the end of the node's log, and start the node again.

      - alert: PaxosNotReady
        expr: paxos_ready == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.node }} of {{ $labels.cluster }} is not ready"
          description: The metric paxos_health_problems has the code. Read the reasons at /ready, or run paxos-kv status.

      - alert: PaxosNoSingleLeader
        expr: sum by (cluster, group) (paxos_leader) != 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.cluster }}{{ with $labels.group }} group {{ . }}{{ end }} has {{ $value }} leaders"
          description: Start the voters that are down, and check the network between the members.

      - alert: PaxosGroupFailed
        expr: paxos_groups_failed > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} replicas have failed on {{ $labels.node }} of {{ $labels.cluster }}"
          description: Read the reasons at /ready, or run paxos-kv status.

      - alert: PaxosReplicaNotReady
        expr: paxos_group_ready == 0 and ignoring (group) paxos_ready == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} of {{ $labels.cluster }} is ready, but does not serve group {{ $labels.group }}"
          description: Run paxos-kv status. A new replica of a large group may still be catching up.

      - alert: PaxosGroupStopped
        # Such a group has no replica, so no other rule sees it.
        expr: max by (cluster) (paxos_groups_stopped) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} groups of {{ $labels.cluster }} wait for a restore"
          description: Run paxos-kv group list, and then group restore.

      - alert: PaxosSplitStuck
        # The paused keys have no replica yet, so no other rule sees them.
        expr: max by (cluster) (paxos_groups_paused_seconds) > 60
        labels: {severity: critical}
        annotations:
          summary: "A split in {{ $labels.cluster }} has paused keys for more than a minute"
          description: Run paxos-kv group list. Start the hosts that it names, or run group split with --cancel.

      - alert: PaxosOldLock
        expr: max by (cluster, group) (paxos_group_lock_age_seconds) > 30
        labels: {severity: critical}
        annotations:
          summary: "A lock in group {{ $labels.group }} of {{ $labels.cluster }} refuses commands"
          description: Run paxos-kv transaction list. Start the awaited groups, or resolve the lock.

      - alert: PaxosOutboxStuck
        expr: max by (cluster, group) (paxos_group_outbox_age_seconds) > 60
        labels: {severity: warning}
        annotations:
          summary: "A message of group {{ $labels.group }} of {{ $labels.cluster }} has waited for more than a minute"
          description: Run paxos-kv transaction list. Start the uncovered groups, and end the old locks.

      - alert: PaxosOutboxFull
        expr: max by (cluster, group) (paxos_group_outbox_full) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Group {{ $labels.group }} of {{ $labels.cluster }} has a full outbox, and refuses commands"
          description: Run paxos-kv transaction list. Start the uncovered groups, or send fewer messages.

      - alert: PaxosNodeWithoutVote
        expr: paxos_awaiting_vote == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} of {{ $labels.cluster }}{{ with $labels.group }} group {{ . }}{{ end }} has no vote, and adds no fault tolerance"
          description: Run paxos-kv member replace, or member add for a new node. With groups, run host replace.

      - alert: PaxosClockProblem
        expr: paxos_clock_problem == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} of {{ $labels.cluster }} has a wrong clock, or its commit time is stalled"
          description: Run paxos-kv status for the reason, and check the time service of each member.

      - alert: PaxosWitnessProblem
        expr: paxos_witness_problem == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "A witness of {{ $labels.cluster }} is nearly full, or lacks log that a full voter needs"
          description: Run paxos-kv status for the voter that is down. Start it, or replace or remove it.

      - alert: PaxosStateDiverged
        expr: >-
          paxos_diverged == 1 or increase(paxos_divergences_total[1h]) > 0
          or ignoring (code, group) paxos_health_problems{code=~"diverged|state_withheld"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The state of {{ $labels.node }} of {{ $labels.cluster }}{{ with $labels.group }} group {{ . }}{{ end }} differs, so its answers may be wrong"
          description: Correct the state machine, raise its release, and follow "Repair the nodes" in operations.md.

      - alert: PaxosFrequentElections
        # increase() extrapolates, so three elections give slightly more than 3.
        expr: increase(paxos_elections_total[15m]) > 3.5
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} of {{ $labels.cluster }}{{ with $labels.group }} group {{ . }}{{ end }} saw more than three elections in 15 minutes"
          description: Check for long pauses, slow disks and packet loss, or raise the election timeout.

      - alert: PaxosApplyStalled
        expr: paxos_apply_stalled_seconds > 10
        labels: {severity: critical}
        annotations:
          summary: "The state machine on {{ $labels.node }} of {{ $labels.cluster }}{{ with $labels.group }} group {{ . }}{{ end }} does not return"
          description: Take a thread dump, and fix the state machine. A restart applies the same command again.

      - alert: PaxosTaskFailing
        expr: paxos_tasks_failing > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "The task {{ $labels.task }} fails or hangs on {{ $labels.node }} of {{ $labels.cluster }}"
          description: Run paxos-kv status for the reason. The log has the exception, and a thread dump shows a hang.

      - alert: PaxosCommandFailed
        expr: paxos_health_problems{code="command_failed"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "A state machine on {{ $labels.node }} of {{ $labels.cluster }} waits at a failed command"
          description: Keep all directories. Run paxos-kv status, and follow manual-skip.md.

      - alert: PaxosCommandSkipped
        expr: increase(paxos_skips_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} of {{ $labels.cluster }}{{ with $labels.group }} group {{ . }}{{ end }} has skipped a failed command"
          description: The node's log has the exception. Correct the state machine.

      - alert: PaxosLastingProblem
        # This rule also covers the problems that have no rule of their own, such as a split that waits for a host.
        # Its second part is for nodes before version 0.6.0, which report no codes.
        expr: >-
          paxos_health_problems{code!~"confirmation_due|bytes_differ|open_port"} > 0
          or (paxos_health_reasons > 0 unless ignoring (code) paxos_health_problems)
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} of {{ $labels.cluster }} has reported a problem{{ with $labels.code }} with the code {{ . }}{{ end }} for 30 minutes"
          description: Look the code up in health-codes.md. Read the reasons at /ready, or run paxos-kv status.

      - alert: PaxosConfirmationDue
        expr: paxos_health_problems{code="confirmation_due"} > 0
        for: 1d
        labels: {severity: info}
        annotations:
          summary: "{{ $labels.node }} of {{ $labels.cluster }} has run an unconfirmed release for a day"
          description: Run paxos-kv confirm once you need no rollback.

      - alert: PaxosStateBytesDiffer
        expr: paxos_health_problems{code="bytes_differ"} > 0
        for: 30m
        labels: {severity: info}
        annotations:
          summary: "The encoded state of {{ $labels.node }} of {{ $labels.cluster }} differs from another member's"
          description: The states may be equal. Follow "Compare the states" in operations.md.

      - alert: PaxosApplyFallsBehind
        expr: paxos_slots_applied < paxos_slots_chosen offset 1m
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The state machine on {{ $labels.node }} of {{ $labels.cluster }}{{ with $labels.group }} group {{ . }}{{ end }} is over a minute behind"
          description: Current reads on this node time out. Write less, or give the node a faster machine.

      - alert: PaxosSlowForcedWrites
        expr: histogram_quantile(0.99, rate(paxos_journal_force_seconds_bucket[5m])) > 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "More than 1% of the forced writes on {{ $labels.node }} of {{ $labels.cluster }} exceed 100 ms"
          description: Find what else uses the disk.

      - alert: PaxosDiskUnhealthy
        expr: min without (group) (paxos_disk_fit) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The disk of {{ $labels.node }} of {{ $labels.cluster }} is too slow or full"
          description: Free space, or reduce other load on the disk. The node then recovers by itself.

      - alert: PaxosLowDiskSpace
        # Below 1 GiB, a node gives up retained log, and then holds. Lower that value for a volume under 4 GiB.
        expr: >-
          paxos_disk_free_bytes < 3 * max without (group) (paxos_snapshot_bytes)
          or paxos_disk_free_bytes < 1024 * 1024 * 1024
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} of {{ $labels.cluster }} has only {{ $value | humanize1024 }}B free"
          description: Free space, or enlarge the disk. Never delete files in the data directory.

      - alert: PaxosDamagedLog
        expr: paxos_unknown_slots > 0
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.node }} of {{ $labels.cluster }}{{ with $labels.group }} group {{ . }}{{ end }} has lost {{ $value }} slots to damage"
          description: Start all other members, so that they can send the values. Then check the disk.

      - alert: PaxosReaderFallsBehind
        # The lag has grown for an hour, and has never fallen.
        expr: paxos_log_hold_lag > paxos_log_hold_lag offset 1h and resets(paxos_log_hold_lag[1h]) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The reader {{ $labels.reader }} falls behind on {{ $labels.node }} of {{ $labels.cluster }}{{ with $labels.group }} group {{ . }}{{ end }}"
          description: Start the reader. If it is no longer needed, run paxos-kv log release.

      - alert: PaxosHoldNearLimit
        expr: paxos_log_hold_bytes / paxos_log_hold_limit_bytes > 0.5
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The hold {{ $labels.reader }} is above half of its limit on {{ $labels.node }} of {{ $labels.cluster }}{{ with $labels.group }} group {{ . }}{{ end }}"
          description: Let the reader catch up, or raise --log-retained-bytes-max. At the limit, it loses entries.

      - alert: PaxosHoldDropped
        expr: increase(paxos_log_holds_dropped_total[1h]) > 0
        labels: {severity: critical}
        annotations:
          summary: "A hold has lost entries on {{ $labels.node }} of {{ $labels.cluster }}{{ with $labels.group }} group {{ . }}{{ end }}"
          description: The node's log names the reader. Let it catch up now, because other members may have the entries.

      - alert: PaxosQuotaAlmostFull
        expr: paxos_health_problems{code="quota"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The tables on {{ $labels.node }} of {{ $labels.cluster }} are near their quota, or beyond it"
          description: The status page shows each table. Delete rows, or raise the heap or bytesMax of the node that it names.

      - alert: PaxosQuotaFull
        expr: sum by (cluster) (increase(paxos_quota_refusals_total[5m])) > 0
        labels: {severity: critical}
        annotations:
          summary: "The quota of the tables of {{ $labels.cluster }} refuses updates"
          description: Delete rows, or raise the heap or bytesMax of the node that the log names.

      - alert: PaxosQueueItemsFailed
        # Each node reports the same items. The minimum ignores a node that is behind.
        expr: min by (cluster, queue) (paxos_queue_items{state="failed"}) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The queue {{ $labels.queue }} of {{ $labels.cluster }} has set {{ $value }} items aside"
          description: The log has the exceptions. Fix their cause, and then retry or drop the items, as in queues.md.

      - alert: PaxosQueueDelayed
        expr: min by (cluster, queue) (paxos_queue_delay_seconds) > 300
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Due items of the queue {{ $labels.queue }} of {{ $labels.cluster }} wait for a worker"
          description: Start workers, or give them more threads. A thread dump shows handlers that hang.

      - alert: PaxosQueueHandlerHangs
        expr: max by (cluster, queue) (paxos_queue_held_seconds) > 3600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A handler of the queue {{ $labels.queue }} of {{ $labels.cluster }} has run for an hour"
          description: A thread dump shows where it waits. Give its calls a timeout, and restart its node.

      - alert: PaxosMemberUnreachable
        expr: paxos_member_reachable == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} of {{ $labels.cluster }} cannot reach {{ $labels.member }}"
          description: Start or replace the member, or repair the network.

      - alert: PaxosCertificateExpiring
        expr: paxos_certificate_expiry_seconds < 14 * 86400
        labels: {severity: warning}
        annotations:
          summary: "A certificate of {{ $labels.node }} of {{ $labels.cluster }} expires within 14 days"
          description: Replace the certificate files. The node reloads them without a restart.

      - alert: PaxosManySessions
        # The limit covers all groups of a host. Group 0 has no clients.
        expr: sum without (group) (paxos_sessions{group!="0"}) > 40000
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} of {{ $labels.cluster }} has {{ $value }} sessions; ONCE refuses names at 49,152"
          description: Reuse and close clients, or shorten the session timeout.

      - alert: PaxosStoreAlmostFull
        expr: paxos_store_bytes / paxos_store_limit_bytes > 0.9
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The store on {{ $labels.node }} of {{ $labels.cluster }} is more than 90% full"
          description: Delete keys, or raise --store-bytes-max.

      - alert: PaxosStoreFull
        expr: paxos_store_bytes >= paxos_store_limit_bytes
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The store on {{ $labels.node }} of {{ $labels.cluster }} is full, and refuses new data"
          description: Delete keys, or raise --store-bytes-max.

      - alert: PaxosRequestsRefused
        expr: increase(paxos_refusals_total[5m]) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} of {{ $labels.cluster }} refuses requests at the limit {{ $labels.limit }}"
          description: The node's log names the remedy.

      - alert: PaxosClientsClosed
        expr: increase(paxos_clients_closed_total[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} of {{ $labels.cluster }} closed clients for lack of memory"
          description: Fix the clients that the log names, or raise --client-buffer-bytes.
