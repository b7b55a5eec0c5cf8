// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.group;

import io.paxos.internal.base.GroupRange;
import io.paxos.internal.group.exchange.Exchange;
import io.paxos.internal.group.exchange.ExchangeCodec;
import io.paxos.internal.group.exchange.ExchangeCommand;
import io.paxos.internal.group.exchange.ExchangeLimits;
import io.paxos.internal.group.exchange.LoneDelivery;
import io.paxos.internal.group.exchange.ReadGuard;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.GroupName;
import io.paxos.internal.node.apply.Admission;
import io.paxos.internal.node.apply.Application;
import io.paxos.internal.node.apply.CurrentSlot;
import io.paxos.internal.node.apply.LogApplier;
import io.paxos.internal.node.apply.LogRules;
import io.paxos.internal.node.apply.ReadTask;
import io.paxos.internal.node.apply.store.StoredSlot;
import io.paxos.model.ClusterId;
import io.paxos.model.GroupMessage;
import io.paxos.model.Position;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Makes a log a group: it serves only its own hash slots, splits, and takes part in transactions and messages. Ranges
 * and locks affect each other, so one class joins them. A lone node uses it too, because it delivers its own messages.
 */
public final class GroupRules implements LogRules {
    private static final byte[] NO_RESULT = new byte[0];

    private final Application application;
    private final ExchangeLimits limits;
    private final GroupTables tables = new GroupTables();
    private final RangeKeeper ranges;
    private final Exchange exchange;
    private final ExchangeApplier applier;
    private final TimedReads timedReads;
    private final boolean isGroup;

    /** Creates the rules of a log that is no group of a host. */
    public GroupRules(Application application) {
        this(application, (GroupName) null, ExchangeLimits.STANDARD);
    }

    /**
     * @param cluster the log's name, from which a group derives whether it owns keys
     * @param limits equal in all groups. Only a simulation uses others than {@link ExchangeLimits#STANDARD}
     */
    public GroupRules(Application application, ClusterId cluster, ExchangeLimits limits) {
        this(application, GroupName.parse(cluster).orElse(null), limits);
    }

    private GroupRules(Application application, @Nullable GroupName group, ExchangeLimits limits) {
        this.application = application;
        this.limits = limits;
        this.isGroup = group != null;
        this.ranges = new RangeKeeper(application);
        this.exchange = new Exchange(application.isTransactional());
        this.applier = new ExchangeApplier(application, tables, group, limits);
        this.timedReads = new TimedReads(application, tables, exchange.reads());
    }

    /** Returns the group's hash slots and forks. Any thread may call this. */
    public RangeKeeper ranges() {
        return ranges;
    }

    /** Returns the group's messages and transactions. Any thread may call this. */
    public Exchange exchange() {
        return exchange;
    }

    // ---- commands -------------------------------------------------------------------------------------------

    @Override
    public void beginSlot(CurrentSlot slot) {
        applier.beginSlot(slot);
        GroupRange range = tables.range;
        if (range != null && range.isNewborn()) {
            changeRange(slot, GroupRange.settled(range.version(), range.owned()));
        }
    }

    private void changeRange(CurrentSlot slot, GroupRange next) {
        if (!slot.isReplayed()) {
            ranges.forgetOthers(slot.number(), tables.range, next);
        }
        tables.setRange(slot.number(), next);
    }

    @Override
    public @Nullable Admission admit(Position position, Command command) {
        boolean isReplayed = applier.openSlot().isReplayed();
        GroupRange range = tables.range;
        if (range != null && (isReplayed ? StoredSlot.isRefused(command) : !ranges.serves(range, command.payload()))) {
            return new Admission.Fenced(range);
        }
        applier.setSession(command.session());
        Admission admission = tables.exchange == null ? null : tables.exchange.admit(command.payload(), applier);
        if (admission == null && isReplayed) {
            applier.sendRecorded(position);
        }
        return admission;
    }

    @Override
    public boolean allowsDeferrals() {
        return isGroup && tables.exchange != null && tables.exchange.isUpgraded();
    }

    @Override
    public void onMessages(Position position, List<GroupMessage> messages) {
        applier.send(position, messages);
    }

    @Override
    public byte[] apply(Position position, Command command) {
        if (command.kind() != Command.Kind.RANGE_STEP) {
            applier.setSession(command.session());
            return applier.apply(position, command);
        }
        CurrentSlot slot = applier.openSlot();
        GroupRange step = GroupRange.decode(command.payload());
        if (command.session().isNone()) { // A backup from the pause of a split must still release the child.
            tables.setRange(slot.number(), RangeKeeper.afterRestore(tables.range, step));
            return NO_RESULT;
        }
        if (RangeKeeper.isNewer(step, tables.range)
                && (tables.exchange == null || tables.exchange.admitsStep(step, slot.agreedTimeMillis()))) {
            changeRange(slot, step);
        }
        slot.addToHash(NO_RESULT);
        return NO_RESULT;
    }

    @Override
    public List<byte[]> entriesOf(Command command) {
        return ExchangeCodec.entriesOf(command);
    }

    // ---- slots and batches ----------------------------------------------------------------------------------

    @Override
    public byte[] endSlot(LogApplier log) {
        timedReads.onApplied(log);
        GroupRange range = unpublishedRange();
        if (range != null) {
            log.storeRange(range);
        }
        return applier.takeTape();
    }

    /** Later commands of the slot cannot change the paused hash slots, so all replicas fork the same child. */
    @Override
    public void afterSlot(LogApplier log) {
        GroupRange range = unpublishedRange();
        if (range != null) {
            if (range.isSplitting()) {
                ranges.fork(range, tables, log);
            }
            ranges.publish(range);
        }
    }

    private @Nullable GroupRange unpublishedRange() {
        return Objects.equals(tables.range, ranges.range()) ? null : tables.range;
    }

    @Override
    public void endBatch(LogApplier log) {
        if (tables.exchange != null) {
            exchange.publish(tables.exchange, log.applied(), log.agreedTimeMillis());
        }
    }

    // ---- reads ----------------------------------------------------------------------------------------------

    @Override
    public @Nullable DelayedRead runRead(ReadTask read, LogApplier log) {
        return runGuarded(read, log, null);
    }

    private @Nullable DelayedRead runGuarded(ReadTask read, LogApplier log, ReadGuard.@Nullable Wait earlier) {
        ReadGuard.Wait wait = exchange.reads()
                .run(read.reader()::read, earlier, log.applied(), log.state().stateSlot());
        return wait == null ? null : () -> runGuarded(read, log, wait);
    }

    @Override
    public @Nullable DelayedRead runReadAtTime(ReadTask read, LogApplier log) {
        return timedReads.run(read, log, log.state().stateSlot());
    }

    @Override
    public boolean hasLocks() {
        return exchange.reads().hasLocks();
    }

    // ---- commands that the node submits ---------------------------------------------------------------------

    @Override
    public boolean hasMessagesToDeliver() {
        return exchange.hasWork();
    }

    @Override
    public byte @Nullable [] nextDelivery(int commandBytesMax) {
        return LoneDelivery.next(Objects.requireNonNull(exchange.tables()), commandBytesMax, this::isValid);
    }

    /** A lone log needs version 2 only for the real times in checks, and otherwise keeps its rollback. */
    @Override
    public byte[] inNewestFormat(byte[] delivery) {
        return exchange.isTransactional() ? ExchangeCodec.encode(ExchangeCodec.decode(delivery), true) : delivery;
    }

    private boolean isValid(byte[] command) {
        try {
            application.validate(command);
            return true;
        } catch (RuntimeException | AssertionError | StackOverflowError refusal) {
            return false;
        }
    }

    /** A pause would create the tables of the exchange, and a restore would then ask for force. */
    @Override
    public byte @Nullable [] pauseCommand(int millis, List<Integer> hashSlots) {
        var current = exchange.tables();
        List<Integer> paused = current != null && current.isUpgraded() ? hashSlots : List.of();
        return current == null ? null : ExchangeCodec.encode(new ExchangeCommand.Pause(millis, paused));
    }

    // ---- snapshots and stores -------------------------------------------------------------------------------

    @Override
    public byte[] encodeSections() {
        return tables.encode();
    }

    @Override
    public void readSections(ByteBuffer sections) throws IOException {
        tables.read(sections, limits);
    }

    /** The version and the pause of the old range mean nothing in this cluster. */
    @Override
    public void leaveOldCluster() {
        GroupRange old = tables.range;
        if (old != null) {
            tables.range = new GroupRange(0, old.owned(), 0, old.isNewborn());
        }
    }

    @Override
    public void onStateReplaced(LogApplier log, @Nullable GroupRange rangeOfStore) {
        timedReads.forgetHistory();
        ranges.publish(rangeOfStore == null ? tables.range : rangeOfStore);
        exchange.publish(tables.exchange, log.applied(), log.agreedTimeMillis());
    }
}
