// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.bank;

import io.paxos.internal.base.admission.RefusalCause;
import io.paxos.internal.base.admission.RefusalTexts;
import io.paxos.internal.group.exchange.ExchangeStatus;
import io.paxos.internal.group.sender.TransactionItem;
import io.paxos.internal.group.sender.TransactionRun;
import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.host.placement.PlacementCommand;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.simulation.bank.KeyedCommand.Booking;
import io.paxos.internal.simulation.bank.KeyedCommand.Kind;
import io.paxos.internal.simulation.host.HostCluster;
import io.paxos.internal.simulation.host.HostOperator;
import io.paxos.internal.simulation.host.SimulatedGroup;
import io.paxos.internal.simulation.host.SimulatedHostProcess;
import io.paxos.internal.simulation.node.SimulatedProcess;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import io.paxos.transaction.TransactionOutcome;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Adds a bank to a run with splits: transfers and audits as transactions, and payments as messages. Each command also
 * appends to its key's list, so {@link KeyHistories} checks their order. This class adds these properties:
 *
 * <ul>
 *   <li>{@code AllOrNothing}: all commands of a transaction take effect, or none, as its outcome states.
 *   <li>{@code AuditsBalance}: in a run without payments, each audit finds the first total. So does the final state.
 *   <li>{@code LocksEnd}: after the faults, all locks, transactions and messages end, and a further transfer commits.
 *   <li>{@code MessagesArriveOnce}: each payment results in its deposit or its refund, and each note arrives.
 * </ul>
 *
 * <p>A run with tiny limits also has commands that fan out, and a {@link FailedGroupScene}.
 */
final class ExchangeScenes {
    private static final int BURST_MAX = 3;
    private static final int MISSING_GROUP = 99;
    private static final int AUDIT_ATTEMPTS_MAX = 10;
    static final int END_ELECTION_TIMEOUTS = 200;

    /** This number of open transactions shows that the groups cannot keep up. */
    private static final int OVERLOAD = 8;

    /** Some runs have only transactions, and some only messages. */
    private static final int MIXES = 4;

    private record Attempt(List<KeyedCommand> commands, SimulatedHostProcess process) {}

    private final HostCluster hosts;
    private final KeyHistories histories;
    private final KeyedClients keyedClients;
    private final TimedReadScenes timedReads;
    private final BackupScenes backups;
    private final SplittableRandom random;
    private final long timeoutMillis;
    private final boolean hasPayments;
    private final boolean hasTransactions;
    private final boolean hasTinyLimits;

    /** The hosts enable the exchange only while all are reachable, which is rare during the faults. */
    private final boolean isEnabledEarly;

    /** Runs with few accounts have many conflicts. */
    private final int accounts;

    private final List<Attempt> transactions = new ArrayList<>();
    private final List<Attempt> open = new ArrayList<>();

    /** The payments and notes without an outcome. They could fill an outbox that a scene needs empty. */
    private final List<Attempt> openCommands = new ArrayList<>();

    private boolean isStopped;

    ExchangeScenes(HostCluster hosts, KeyHistories histories, KeyedClients keyedClients) {
        this.hosts = hosts;
        this.histories = histories;
        this.keyedClients = keyedClients;
        this.random = hosts.scheduler().independentRandom("exchange");
        this.timeoutMillis = hosts.config().electionTimeoutMaxMillis();
        int mix = random.nextInt(MIXES);
        this.hasPayments = mix != 0;
        this.hasTransactions = mix != 1;
        this.hasTinyLimits = hosts.config().hasTinyLimits();
        this.timedReads = new TimedReadScenes(hosts, histories, hasPayments);
        this.backups = new BackupScenes(hosts, histories);
        this.isEnabledEarly = random.nextInt(8) > 0;
        this.accounts = random.nextBoolean() ? KeyedCommand.KEYS : random.nextInt(3, KeyedCommand.KEYS);
        if (random.nextInt(4) == 0) { // Transactions then begin in version 1 of the exchange, and end in version 2.
            hosts.setWritesExchange1(true);
            hosts.scheduler()
                    .after(
                            random.nextLong(1, hosts.config().faultPhaseMicros() + 2),
                            () -> hosts.setWritesExchange1(false));
        }
    }

    /** The clients are less busy after the faults, except during a split, because each command makes a seed slower. */
    void run() {
        if (isStopped) {
            return;
        }
        Placement placement = hosts.checks().latest();
        if (isEnabledEarly && !placement.hasExchange() && placement.settings() != null) {
            var _ = hosts.submit(hosts.firstServingHost(), new PlacementCommand.EnableExchange());
        }
        for (int left = random.nextInt(BURST_MAX); left >= 0 && placement.settings() != null; left--) {
            SimulatedHostProcess process = hosts.drawHost(random).process();
            Optional.ofNullable(process).ifPresent(timedReads::maybeRead);
            Optional.ofNullable(process).ifPresent(backups::maybeBegin);
            if (process != null && hasPayments && (!hasTransactions || random.nextBoolean())) {
                pay(process, placement);
            } else if (process != null) {
                begin(process, random.nextInt(6) == 0 ? audit() : transfer(), outcome -> {});
            }
        }
        if (hasTinyLimits && hosts.hasFaults() && placement.settings() != null && random.nextInt(4) == 0) {
            fanOutBothWays();
        }
        // Under endless overload, a replica with tiny pages would never catch up, and so the split would never end.
        boolean isBusy = hosts.hasFaults()
                || (open.size() < OVERLOAD
                        && placement.groups().values().stream().anyMatch(GroupRecord::isUnborn));
        hosts.scheduler().after(random.nextLong(1, (isBusy ? 600 : 6_000) * timeoutMillis), this::run);
    }

    /** Two keys fill their outboxes with messages to each other. */
    private void fanOutBothWays() {
        SimulatedHostProcess process = hosts.drawHost(random).process();
        int one = random.nextInt(KeyedCommand.KEYS);
        int other = random.nextInt(KeyedCommand.KEYS);
        if (process != null) {
            fanOut(process, one, new FanOut(other, random.nextInt(2, 5), random.nextInt(1, 3)));
            fanOut(process, other, new FanOut(one, random.nextInt(2, 5), random.nextInt(1, 3)));
        }
    }

    /** Submits a note, and returns its number. */
    int fanOut(SimulatedHostProcess process, int key, FanOut messages) {
        KeyedCommand note = messages.toNote(histories.begin(messages.notes()), key);
        submit(process, note, outcome -> {});
        return note.number();
    }

    private void pay(SimulatedHostProcess process, Placement placement) {
        int payer = random.nextInt(accounts);
        int payee = random.nextInt(accounts);
        int owner = KeyedClients.ownerOf(KeyedCommand.hashSlotOf(payee), placement);
        int group = random.nextInt(4) > 0 ? 0 : random.nextInt(4) > 0 ? owner : MISSING_GROUP;
        for (int left = random.nextInt(BURST_MAX); left >= 0; left--) {
            int number = histories.begin(3);
            var booking = new Booking(Kind.PAYMENT, number, random.nextInt(8), payee + KeyedCommand.KEYS * group);
            var payment = new KeyedCommand(number, KeyedCommand.UNORDERED, payer, booking);
            submit(process, payment, outcome -> histories.onOutcome(payment, outcome));
        }
    }

    private void submit(SimulatedHostProcess process, KeyedCommand command, Consumer<CommandOutcome> listener) {
        var attempt = new Attempt(List.of(command), process);
        openCommands.add(attempt);
        int hashSlot = KeyedCommand.hashSlotOf(command.key());
        process.relayThread().submitToOwner(hashSlot, command.toPayload(), 8 * timeoutMillis, outcome -> {
            openCommands.remove(attempt);
            listener.accept(outcome);
        });
    }

    private List<KeyedCommand> transfer() {
        int amount = random.nextInt(KeyedCommand.FIRST_BALANCE);
        int size = random.nextInt(4) == 0 ? random.nextInt(3, 5) : 2;
        int unit = histories.begin(size);
        List<KeyedCommand> commands = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            Kind kind = i < 2 || random.nextBoolean() ? Kind.CHANGE : Kind.READ;
            var booking = new Booking(kind, unit, i == 0 ? -amount : i == 1 ? amount : 0, 0);
            commands.add(new KeyedCommand(unit + i, KeyedCommand.UNORDERED, random.nextInt(accounts), booking));
        }
        Collections.rotate(commands, random.nextInt(size));
        return commands;
    }

    private List<KeyedCommand> audit() {
        int unit = histories.begin(accounts);
        return IntStream.range(0, accounts)
                .mapToObj(key ->
                        new KeyedCommand(unit + key, KeyedCommand.UNORDERED, key, new Booking(Kind.READ, unit, 0, 0)))
                .toList();
    }

    private void begin(
            SimulatedHostProcess process, List<KeyedCommand> commands, Consumer<TransactionOutcome> listener) {
        var attempt = new Attempt(commands, process);
        transactions.add(attempt);
        start(attempt, runOf(attempt), listener);
        readOneAfterAnother(commands.iterator());
    }

    /** Begins a transaction whose caller gives up after this time. */
    void beginOnce(SimulatedHostProcess process, List<KeyedCommand> commands, long waitMillis) {
        var attempt = new Attempt(commands, process);
        transactions.add(attempt);
        process.relayThread()
                .executeInExchange(() -> runOf(attempt).start(waitMillis, outcome -> check(commands, outcome)));
    }

    private static TransactionRun runOf(Attempt attempt) {
        List<TransactionItem> items = attempt.commands.stream()
                .map(each -> new TransactionItem(0, KeyedCommand.hashSlotOf(each.key()), each.toPayload()))
                .toList();
        return new TransactionRun(
                items, attempt.process.core().relay().exchange().transactions());
    }

    /** Reads of the two sides of a transfer, one after the other, would show a read that passes a lock. */
    private void readOneAfterAnother(Iterator<KeyedCommand> commands) {
        int key = commands.next().key();
        hosts.scheduler().after(random.nextLong(1, 200 * timeoutMillis), () -> {
            keyedClients.read(key, random.nextInt(8) == 0);
            if (commands.hasNext()) {
                readOneAfterAnother(commands);
            }
        });
    }

    private void start(Attempt attempt, TransactionRun run, Consumer<TransactionOutcome> listener) {
        open.add(attempt);
        long waitMillis = hosts.hasFaults() ? random.nextLong(1, 16 * timeoutMillis) : 60 * timeoutMillis;
        attempt.process
                .relayThread()
                .executeInExchange(() -> run.start(waitMillis, outcome -> {
                    open.remove(attempt);
                    check(attempt.commands, outcome);
                    listener.accept(outcome);
                    if (outcome instanceof TransactionOutcome.Unknown && !isStopped && random.nextInt(4) > 0) {
                        hosts.scheduler()
                                .after(random.nextLong(1, 1_000 * timeoutMillis), () -> start(attempt, run, listener));
                    }
                }));
    }

    private void check(List<KeyedCommand> commands, TransactionOutcome outcome) {
        switch (outcome) {
            case TransactionOutcome.Committed committed -> {
                int total = 0;
                for (int i = 0; i < commands.size(); i++) {
                    byte[] result = committed.results().get(i);
                    histories.onOutcome(commands.get(i), new CommandOutcome.Applied(result, Position.FIRST));
                    total += ByteBuffer.wrap(result).getInt(Integer.BYTES);
                }
                boolean isAudit = commands.stream().allMatch(each -> each.is(Kind.READ));
                hosts.require(
                        !isAudit || hasPayments || total == 0, "AuditsBalance", commands + " finds a gain of " + total);
            }
            case TransactionOutcome.Refused refused -> {
                var refusal = new CommandOutcome.Refused(CommandOutcome.Reason.INVALID, refused.detail());
                commands.forEach(command -> histories.onOutcome(command, refusal));
            }
            case TransactionOutcome.CommittedResultsGone _
            when hasTinyLimits ->
                hosts.require(
                        commands.stream().allMatch(histories::hasApplied),
                        "AllOrNothing",
                        commands + " is not applied");
            default ->
                hosts.require(
                        outcome instanceof TransactionOutcome.Unknown,
                        "AllOrNothing",
                        commands + " ends with " + outcome);
        }
    }

    // ---- after the faults ----

    /** Repeats the audit while a tiny witness is still full, because a voter may be catching up. */
    private void requireAudit(SimulatedHostProcess process) {
        List<TransactionOutcome> outcomes = new ArrayList<>();
        for (int attempt = 1; ; attempt++) {
            outcomes.clear();
            begin(process, audit(), outcomes::add);
            requireEnd();
            boolean meetsFullWitness = outcomes.stream()
                    .anyMatch(outcome -> outcome instanceof TransactionOutcome.Refused refused
                            && RefusalTexts.causeOf(refused.detail()) == RefusalCause.WITNESS_FULL);
            if (!meetsFullWitness || attempt == AUDIT_ATTEMPTS_MAX) {
                break;
            }
            var _ = hosts.await(1, () -> false);
        }
        outcomes.forEach(outcome -> hosts.require(outcome.isCommitted(), "LocksEnd", "an audit ends with " + outcome));
    }

    void finish(HostOperator operator, Runnable reachTargets) {
        SimulatedHostProcess process = hosts.firstServingHost().process();
        if (process != null) {
            backups.requireBackup(process);
        }
        isStopped = true;
        requireEnd();
        if (process != null && hasTinyLimits && !hosts.hasViolation()) {
            var _ = hosts.await(
                    END_ELECTION_TIMEOUTS, () -> openCommands.stream().allMatch(attempt -> attempt.process.hasEnded()));
            requireEnd();
            new FailedGroupScene(hosts, histories, this, process).run(operator);
            reachTargets.run();
            requireEnd();
        }
        if (process != null) {
            requireAudit(process);
            timedReads.finish(process);
        }
        backups.checkMoments();
        for (Attempt attempt : transactions) {
            long applied =
                    attempt.commands.stream().filter(histories::hasApplied).count();
            hosts.require(
                    applied % attempt.commands.size() == 0,
                    "AllOrNothing",
                    applied + " of " + attempt.commands + " are applied");
        }
        histories
                .unsettledPayment()
                .ifPresent(payment -> hosts.require(
                        false, "MessagesArriveOnce", "payment " + payment + " has no deposit or refund, or both"));
        histories
                .missingNote()
                .ifPresent(note -> hosts.require(false, "MessagesArriveOnce", "note " + note + " is lost"));
        int total = hosts.checks().groups().stream()
                .flatMap(group -> fullVotersOf(group).stream().limit(1))
                .mapToInt(replica -> IntStream.range(0, KeyedCommand.KEYS)
                        .map(replica.keyCounts()::gainOf)
                        .sum())
                .sum();
        hosts.require(total == 0, "AuditsBalance", "the bank ends with a gain of " + total);
    }

    private void requireEnd() {
        if (!hosts.await(END_ELECTION_TIMEOUTS, () -> unfinishedWork() == null)) {
            hosts.require(false, "LocksEnd", String.valueOf(unfinishedWork()));
        }
    }

    private @Nullable String unfinishedWork() {
        // A host that has left the cluster reaches no group, and only waits for its deadlines.
        Set<NodeId> members = hosts.checks().latest().hosts().keySet();
        open.removeIf(attempt -> attempt.process.hasEnded() || !members.contains(attempt.process.id()));
        if (!open.isEmpty()) {
            return open.get(0).commands + " has no outcome";
        }
        for (SimulatedGroup<?, ?, ?> group : hosts.checks().groups()) {
            GroupRecord known = hosts.checks().latest().groups().get(group.group());
            for (SimulatedProcess replica : fullVotersOf(group)) {
                ExchangeStatus status = replica.exchange().status();
                boolean isIdle = status == null
                        || (status.locks().isEmpty()
                                && status.transactions().open().isEmpty()
                                && status.messages().count() == 0
                                && !status.messages().isHeld());
                if (!isIdle
                        || replica.appliedSlot() < group.cluster().appliedSlot()
                        || !Objects.equals(
                                replica.ranges().range(),
                                Objects.requireNonNull(known).range())) {
                    return "group " + group.group() + " has " + status + " at slot " + replica.appliedSlot();
                }
            }
        }
        return null;
    }

    private List<SimulatedProcess> fullVotersOf(SimulatedGroup<?, ?, ?> group) {
        GroupRecord known = hosts.checks().latest().groups().get(group.group());
        return known == null || group.isRetired()
                ? List.of()
                : known.fullVoters().stream()
                        .map(host -> group.cluster().node(host).process())
                        .filter(Objects::nonNull)
                        .toList();
    }
}
