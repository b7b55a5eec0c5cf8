// SPDX-License-Identifier: Apache-2.0
package io.paxos.apply;

import io.paxos.event.EventLog;
import io.paxos.event.EventRecord;
import io.paxos.exchange.Admission;
import io.paxos.exchange.Exchange;
import io.paxos.exchange.ExchangeCodec;
import io.paxos.exchange.ExchangeCommand;
import io.paxos.model.Ballot;
import io.paxos.model.Batch;
import io.paxos.model.Command;
import io.paxos.model.Entry;
import io.paxos.model.GroupMessage;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.Membership;
import io.paxos.model.MembershipCommands;
import io.paxos.model.MembershipHistory;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import io.paxos.model.Proposal;
import io.paxos.model.SessionId;
import io.paxos.model.SnapshotId;
import io.paxos.model.Value;
import io.paxos.model.emitted.EmittedEvents;
import io.paxos.session.SessionCensus;
import io.paxos.session.SessionReceiver;
import io.paxos.session.SessionResult;
import io.paxos.session.SessionResult.Status;
import io.paxos.session.SessionTable;
import io.paxos.snapshot.OldLogFilter;
import io.paxos.snapshot.SnapshotReader;
import io.paxos.split.GroupRange;
import java.io.DataInput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Applies chosen slots in order. Checks each command against the session table to skip duplicates, calls the state
 * machine, and reports outcomes to the sessions attached to this node.
 *
 * <p>Every node applies the same log, so a session may attach to any node and results never travel between nodes. The
 * node's own session is always attached, and its results go to the driver. Client results go directly to their
 * receivers.
 *
 * <p>With a store, each call of {@link #apply} ends with a commit. Slots that the store includes update only the
 * tables, with the results from {@link ResultBatches}.
 *
 * <p>Only one thread may use this object at a time. Any exception stops the node and leaves the failed slot unapplied.
 * Nothing may be applied afterwards.
 */
public final class LogApplier {

    private static final byte[] NO_RESULT = new byte[0];

    /** Stands in where a slot comes without its ballot, which applying ignores. */
    private static final Ballot ANY_BALLOT = new Ballot(1, new MemberId(new NodeId(1), new Incarnation(1)));

    private final Application application;
    private final SessionId ownSession;
    private final long ownBoot;
    private final int release;
    private final long digestEverySlots;
    private final AttachedSession ownAttachment;
    private final AttachedSessions attached;
    private final EventRecording events = new EventRecording();
    private final RangeKeeper ranges;
    private final ExchangeApplier exchange;
    private volatile ReplicatedTables tables = new ReplicatedTables();
    private StateHashChain chain = new StateHashChain(0, true);

    /** Null unless the state lives in a store. */
    private @Nullable ResultBatches stored;

    /** Whether the commands of the current slot hold stored results in place of their payloads. */
    private boolean isReplaying;

    /** The index of the current command in its batch. Its position also counts the entries of earlier commands. */
    private int commandIndex;

    private boolean hasPostponed;

    private volatile @Nullable Membership foundingMembership;
    private long applied;
    private long appliedCommands;

    /** Counts the replayed commands too. */
    private long executedCommands;

    private long agreedTimeMillis;

    /** Set while the state changes. It stays set after an exception, so that nothing more is applied. */
    private boolean broken;

    private boolean superseded;
    private List<StateDigest> digests = new ArrayList<>();

    private LogIndexBuilder logIndex = new LogIndexBuilder(LogIndex.startingAfter(0, 0));

    /** Reports a digest every {@link StateDigest#EVERY_SLOTS} slots. */
    public LogApplier(Application application, SessionId ownSession, long ownBoot) {
        this(application, ownSession, ownBoot, StateDigest.EVERY_SLOTS);
    }

    /**
     * @param ownSession the session of this node
     * @param ownBoot this node's boot number, which counts its starts
     * @param digestEverySlots the number of slots between regular digests
     */
    public LogApplier(Application application, SessionId ownSession, long ownBoot, long digestEverySlots) {
        this.application = application;
        this.ranges = new RangeKeeper(application);
        this.exchange = new ExchangeApplier(application, new CarriedEntries());
        this.ownSession = ownSession;
        this.ownBoot = ownBoot;
        this.release = application.release();
        this.digestEverySlots = digestEverySlots;
        this.ownAttachment = new AttachedSession(ownSession, ownBoot, null);
        this.attached = new AttachedSessions(ownAttachment);
    }

    /** Sets the cluster's initial membership. Any thread may call this, before the first slot. */
    public void setFoundingMembership(Membership membership) {
        foundingMembership = membership;
    }

    /**
     * Applies consecutive slots, notifies the receivers of attached sessions, and returns the report for the driver.
     *
     * @throws IllegalStateException if a slot is out of order, or this version does not support a command
     * @throws ApplyFailedException if the state machine throws
     */
    public AppliedReport apply(List<Proposal> chosen) {
        requireIntact();
        broken = true;
        long bytes = 0;
        for (Proposal proposal : chosen) {
            applySlot(proposal);
            bytes += proposal.value().length();
        }
        if (stored != null) {
            stored.commit(chain);
        }
        events.endBatch();
        broken = false;
        if (tables.exchange != null) {
            attached.resumePostponed(tables);
            exchange.exchange().publish(tables.exchange, applied, agreedTimeMillis);
        }
        AppliedReport report = new AppliedReport(
                applied,
                bytes,
                ownAttachment.takeResults(),
                ownAttachment.takeGap(),
                superseded,
                tables.processes.processOf(ownSession, ownBoot),
                agreedTimeMillis,
                tables.sessions.nothingExpiresBeforeMillis(),
                takeDigests(),
                tables.members,
                hasOwnSession(),
                logIndex.build());
        attached.notifyReceivers();
        return report;
    }

    private void requireIntact() {
        if (broken) {
            throw new IllegalStateException("apply stopped permanently at slot " + (applied + 1));
        }
    }

    private boolean hasOwnSession() {
        return tables.sessions.bootOf(ownSession) > 0;
    }

    /** Returns the digests since the last call. The list is never modified again, because another thread reads it. */
    private List<StateDigest> takeDigests() {
        if (digests.isEmpty()) {
            return List.of();
        }
        List<StateDigest> taken = digests;
        digests = new ArrayList<>();
        return taken;
    }

    private void applySlot(Proposal proposal) {
        long slot = proposal.slot();
        if (slot != applied + 1) {
            throw new IllegalStateException("slot " + slot + " was passed to apply after slot " + applied);
        }
        if (stored != null && slot <= stored.storeSlot()) {
            applyBatch(proposal, stored.readResultsOf(proposal, events::add), stored.lastTape());
            continueHashesOfStore();
            return;
        }
        Batch batch = Batch.decode(proposal.value());
        applyBatch(proposal, batch, null);
        GroupRange range = tables.range;
        GroupRange newRange = range == null || range.equals(ranges.range()) ? null : range;
        if (stored != null) {
            if (newRange != null) {
                stored.addRange(slot, newRange);
            }
            stored.endSlot(proposal, batch, exchange.tape.take(), chain);
        }
        if (newRange != null) {
            endSlotWith(newRange);
        }
    }

    /** Later commands of the slot cannot change the paused hash slots, so all replicas fork the same child. */
    private void endSlotWith(GroupRange range) {
        if (range.isSplitting()) {
            if (stored != null) {
                stored.commit(chain);
            }
            ranges.fork(range, tables, applied, agreedTimeMillis, chain.value());
        }
        ranges.publish(range);
    }

    private void changeRange(long slot, GroupRange next) {
        if (!isReplaying) {
            ranges.forgetOthers(slot, tables.range, next);
        }
        if (tables.exchange != null) {
            tables.exchange.onRangeChanged(slot, tables.range, next);
        }
        tables.range = next;
    }

    /** At the store's slot, reports its latest hashes again, because their comparison may not have ended. */
    private void continueHashesOfStore() {
        if (stored != null && applied == stored.storeSlot()) {
            chain.continueResults(stored.hashes().loadedInterval());
            digests.addAll(stored.hashes().comparisons());
        }
    }

    /** @param tape null unless the batch comes from a {@link StoredSlot}, so that the state includes it already */
    private void applyBatch(Proposal proposal, Batch batch, byte @Nullable [] tape) {
        long slot = proposal.slot();
        boolean holdsResults = tape != null;
        isReplaying = holdsResults;
        if (tape == null) {
            exchange.tape.beginLive(stored != null);
        } else {
            exchange.tape.beginReplay(tape);
        }
        if (batch.group() != 0 || batch.featureLevel() > MembershipHistory.FEATURE_LEVEL) {
            throw new IllegalStateException("slot " + slot + ": group " + batch.group() + " at feature level "
                    + batch.featureLevel() + " is unknown to this version");
        }
        // Timestamps in the log can decrease. Leader A proposes time 400 in slot 12 and crashes. B, elected without A,
        // proposes time 500 in slot 11 and crashes. C finds both votes and must propose them unchanged. Every replica
        // takes the same maximum, so the cluster's clock (agreed time) never decreases.
        agreedTimeMillis = Math.max(agreedTimeMillis, batch.agreedTimeMillis());
        tables.sessions.timeIs(agreedTimeMillis);
        exchange.beginSlot(tables, slot, agreedTimeMillis);
        GroupRange range = tables.range;
        if (range != null && range.isNewborn()) {
            changeRange(slot, GroupRange.settled(range.version(), range.owned()));
        }
        List<Command> commands = batch.commands();
        boolean nodeReturned = false;
        long executedBefore = executedCommands;
        int index = 0;
        for (commandIndex = 0; commandIndex < commands.size(); commandIndex++) {
            Command command = commands.get(commandIndex);
            index += 1 + applyCommand(new Position(slot, index), command);
            nodeReturned |= isOpeningAfterRestart(command);
        }
        logIndex.addBytes(events.endSlot());
        logIndex.endSlot(
                proposal,
                agreedTimeMillis,
                executedCommands > executedBefore && batch.agreedTimeMillis() < agreedTimeMillis);
        if (holdsResults) {
            chain.omitResults(); // another release may have computed them
        }
        chain.endSlot(slot, proposal.value().checksum());
        applied = slot;
        boolean intervalEnds = slot % digestEverySlots == 0;
        if (intervalEnds || nodeReturned) {
            StateDigest hashes =
                    chain.digest(slot, release, holdsResults ? OptionalLong.empty() : application.digest());
            StateDigest digest = events.hasSeenEvents() ? hashes.withEvents() : hashes;
            digests.add(digest);
            if (stored != null && !holdsResults) {
                stored.hashes().add(digest);
            }
        }
        if (intervalEnds) {
            chain.beginInterval();
        }
    }

    /**
     * Whether a restarted node opens its session with this command. Clients never match, because their boot number is
     * always 1.
     */
    private static boolean isOpeningAfterRestart(Command command) {
        return command.kind() == Command.Kind.SESSION_OPEN && command.boot() > 1;
    }

    /** Returns the number of {@linkplain ExchangeCommand#entries entries} that the command carries. */
    private int applyCommand(Position position, Command command) {
        switch (command.kind()) {
            case NO_OP, TICK -> {}
            case SESSION_OPEN, COMMAND, SESSION_CLOSE, NODE_ADDRESS -> applySessionCommand(position, command, null);
            case RANGE_STEP -> {
                if (command.session().isNone()) {
                    GroupRange restored = RangeKeeper.afterRestore(tables.range, GroupRange.decode(command.payload()));
                    if (tables.exchange != null) { // A backup from the pause of a split must still release the child.
                        tables.exchange.onRangeChanged(position.slot(), tables.range, restored);
                    }
                    tables.range = restored;
                } else {
                    applySessionCommand(position, command, null);
                }
            }
            case MEMBERSHIP, MEMBERSHIP_COMPLETE, FEATURE_LEVEL ->
                tables.changeMembers(position.slot(), command, foundingMembership);
            case TRANSACTION, EXCHANGE -> {
                ExchangeCommand carrier = ExchangeCodec.decode(command);
                applySessionCommand(position, command, carrier);
                return carrier.entries().size();
            }
        }
        return 0;
    }

    /** @param carrier the decoded payload, if the command belongs to the exchange */
    private void applySessionCommand(Position position, Command command, @Nullable ExchangeCommand carrier) {
        SessionTable.Verdict verdict = tables.sessions.judge(command, agreedTimeMillis);
        chain.addVerdict(verdict);
        if (verdict != SessionTable.Verdict.APPLY && command.kind() == Command.Kind.COMMAND) {
            logIndex.onSkipped(position, agreedTimeMillis);
        } else if (verdict != SessionTable.Verdict.APPLY && carrier != null) {
            exchange.skip(position, carrier);
        }
        if (command.kind() == Command.Kind.SESSION_OPEN && command.session().owner() != 0) {
            tables.processes.onOpening(command);
        }
        AttachedSession local = attached.find(command.session());
        if (verdict == SessionTable.Verdict.APPLY) {
            AttachedSession owner = local != null && local.boot() == command.boot() ? local : null;
            SessionResult result = carrier == null
                    ? execute(position, command, owner)
                    : tables.sessions.applied(position, exchange.apply(position, command.session(), carrier));
            if (owner != null && result != null) {
                attached.result(owner, result);
            }
            // A later boot means that another process runs on a copy of this directory and has replaced this one.
            superseded |= local == ownAttachment && command.boot() > ownBoot;
        } else if (local != null && local.boot() == command.boot()) {
            SessionResult refused = resultOfSkipped(verdict, position, command);
            if (refused != null) {
                attached.result(local, refused);
            } else if (verdict == SessionTable.Verdict.GAP || verdict == SessionTable.Verdict.NOT_OPEN) {
                attached.onGap(local, tables.sessions.nextSequence(command.session(), command.boot()));
            }
        }
    }

    /** Executes a command that is the next in its session. Returns null if it must wait for a lock. */
    private @Nullable SessionResult execute(Position position, Command command, @Nullable AttachedSession owner) {
        if (command.kind() == Command.Kind.SESSION_CLOSE) {
            if (command.session().owner() != 0) {
                throw new IllegalStateException("position " + position + ": this version cannot apply " + command);
            }
            return tables.sessions.closed(position, agreedTimeMillis);
        }
        if (command.kind() == Command.Kind.NODE_ADDRESS) {
            tables.changeAddress(command);
        } else if (command.kind() == Command.Kind.RANGE_STEP) {
            GroupRange step = GroupRange.decode(command.payload());
            if (RangeKeeper.isNewer(step, tables.range)
                    && (tables.exchange == null || tables.exchange.admitsStep(step, agreedTimeMillis))) {
                changeRange(position.slot(), step);
            }
        }
        return command.kind() == Command.Kind.COMMAND
                ? executeOrdinary(position, command, owner)
                : applied(position, NO_RESULT);
    }

    private @Nullable SessionResult executeOrdinary(
            Position position, Command command, @Nullable AttachedSession owner) {
        GroupRange range = tables.range;
        if (range != null && (isReplaying ? StoredSlot.isRefused(command) : !ranges.serves(range, command.payload()))) {
            return refuse(position, range);
        }
        Admission admission = tables.exchange == null ? null : tables.exchange.admit(command.payload(), exchange);
        if (admission != null) {
            return holdBack(position, admission, owner);
        }
        executedCommands++;
        if (isReplaying) {
            exchange.sendRecorded(position);
            byte[] result = StoredSlot.resultOf(command);
            return result == null
                    ? tables.sessions.appliedWithoutResult(position, StoredSlot.causeOf(command))
                    : applied(position, result);
        }
        try {
            byte[] result = callStateMachine(position, command.session(), command.payload());
            if (stored != null) {
                stored.addResult(commandIndex, result);
            }
            return applied(position, result);
        } catch (EventOverflowException ended) {
            return endWithoutResult(position, ended.overflow().encode());
        }
    }

    private SessionResult applied(Position position, byte[] result) {
        chain.addResult(result);
        return tables.sessions.applied(position, result);
    }

    private @Nullable SessionResult holdBack(Position position, Admission admission, @Nullable AttachedSession owner) {
        chain.addVerdict(SessionTable.Verdict.GAP);
        logIndex.onSkipped(position, agreedTimeMillis);
        if (admission instanceof Admission.Declined declined) {
            return tables.sessions.declined(position, declined.cause());
        }
        tables.sessions.postpone();
        hasPostponed = true;
        if (owner != null) {
            attached.onPostponed(owner, ((Admission.Waits) admission).owner());
        }
        return null;
    }

    private SessionResult refuse(Position position, GroupRange range) {
        chain.addVerdict(SessionTable.Verdict.FENCED);
        logIndex.onSkipped(position, agreedTimeMillis);
        if (stored != null && !isReplaying) {
            stored.addRefusal(commandIndex);
        }
        return tables.sessions.refused(position, range.encode());
    }

    private SessionResult endWithoutResult(Position position, byte[] cause) {
        chain.addResult(cause);
        if (stored != null) {
            stored.addCause(commandIndex, cause);
        }
        return tables.sessions.appliedWithoutResult(position, cause);
    }

    /**
     * Returns the result for a skipped client command, or null if the command needs no answer or must be resent.
     * {@code NOT_OPEN} is reported as expired: a client sends commands only after its session was opened, so the
     * session must have ended since.
     */
    private @Nullable SessionResult resultOfSkipped(SessionTable.Verdict verdict, Position position, Command command) {
        if (command.session().owner() != 0) {
            return null;
        }
        if (verdict == SessionTable.Verdict.FENCED) {
            return tables.sessions.fence();
        }
        Status status =
                switch (verdict) {
                    case NOT_OPEN, CLOSED, TOO_LATE -> Status.EXPIRED;
                    case TOO_MANY -> Status.REFUSED_TOO_MANY_SESSIONS;
                    case COLLISION -> Status.COLLISION;
                    case OUT_OF_RANGE -> Status.REFUSED_OUT_OF_RANGE;
                    case DUPLICATE -> command.kind() == Command.Kind.SESSION_OPEN ? Status.APPLIED : null;
                    case APPLY, GAP, FENCED -> null;
                };
        return status == null ? null : new SessionResult(command.sequence(), status, position, NO_RESULT);
    }

    private byte[] callStateMachine(Position position, SessionId session, byte[] command) {
        EmittedEvents emitted = new EmittedEvents();
        byte[] result;
        try {
            result = application.apply(new Entry(position, agreedTimeMillis, session, command, emitted));
        } catch (EventOverflowException ended) {
            endCommand(position, emitted);
            throw ended;
        } catch (Throwable thrown) {
            throw new ApplyFailedException(position, thrown);
        }
        if (result == null) {
            throw new IllegalStateException("position " + position + ": the state machine returned null");
        }
        endCommand(position, emitted);
        return result;
    }

    private void endCommand(Position position, EmittedEvents emitted) {
        appliedCommands++;
        emitted.seal();
        if (!emitted.isEmpty()) {
            recordEvents(new EventRecord(position, emitted));
        }
        List<GroupMessage> messages = emitted.messages();
        if (!messages.isEmpty()) {
            chain.addEvents(messages.stream().map(GroupMessage::command).toList());
            exchange.send(position, messages);
        }
    }

    private final class CarriedEntries implements ExchangeApplier.Entries {
        @Override
        public byte[] apply(Position position, SessionId session, byte[] command) {
            byte[] result = callStateMachine(position, session, command);
            chain.addResult(result);
            return result;
        }

        /** The hash leaves out the replies, because a repeated one can hold the results of an earlier release. */
        @Override
        public void onChecked(boolean isAccepted) {
            chain.addResult(new byte[] {(byte) (isAccepted ? 1 : 0)});
        }

        @Override
        public void onExecuted() {
            executedCommands++;
        }

        @Override
        public void onSkipped(Position position) {
            logIndex.onSkipped(position, agreedTimeMillis);
        }
    }

    private void recordEvents(EventRecord record) {
        chain.addEvents(record.events());
        events.add(record);
        if (stored != null) {
            stored.addEvents(record);
        }
    }

    // ---- sessions -------------------------------------------------------------------------------------------

    /** Sends the receiver the session's current state, and then all later outcomes. Replaces any earlier receiver. */
    public void attach(SessionId session, long boot, SessionReceiver receiver) {
        AttachedSession attachedSession = new AttachedSession(session, boot, receiver);
        attached.put(attachedSession);
        reportSessionState(attachedSession, receiver);
    }

    /** Detaches the receiver. Does nothing if another receiver has replaced it. */
    public void detach(SessionId session, SessionReceiver receiver) {
        attached.remove(session, receiver);
    }

    private void reportSessionState(AttachedSession session, SessionReceiver receiver) {
        receiver.attached(
                tables.sessions.nextSequence(session.id(), session.boot()),
                tables.sessions.resultsOf(session.id(), session.boot()));
    }

    /** Returns the status of a command as of the last applied slot. */
    public CommandStatus statusOf(SessionId session, long boot, long sequence) {
        SessionTable.Fate fate = tables.sessions.fateOf(session, boot, sequence);
        if (fate != SessionTable.Fate.TOOK_EFFECT) {
            return new CommandStatus(fate, null);
        }
        for (SessionResult result : tables.sessions.resultsOf(session, boot)) {
            if (result.sequence() == sequence) {
                return new CommandStatus(fate, result);
            }
        }
        return new CommandStatus(fate, new SessionResult(sequence, Status.RESULT_GONE, null, NO_RESULT));
    }

    // ---- snapshots ------------------------------------------------------------------------------------------

    /**
     * Captures the state after the last applied slot, never inside a batch.
     *
     * @throws UnsupportedOperationException if the application does not support snapshots
     */
    public SnapshotContent capture() {
        byte[] encoded = tables.encode();
        CapturedState state = application.capture();
        return new SnapshotContent(
                applied, agreedTimeMillis, chain.value(), encoded, state, history(), sampleLogIndex());
    }

    /** Captures the tables after the last applied slot, for a store. */
    StoreBase captureBase() {
        return new StoreBase(
                applied,
                agreedTimeMillis,
                tables.encode(),
                Objects.requireNonNull(stored).batchOfNextSlot());
    }

    byte[] encodeTables() {
        return tables.encode();
    }

    @Nullable
    MembershipHistory history() {
        return tables.members == null ? null : tables.members.history();
    }

    /** Marks the last applied slot as a possible floor, and returns the index. */
    LogIndex sampleLogIndex() {
        events.seal();
        logIndex.sample(applied, agreedTimeMillis);
        return logIndex.build();
    }

    /** Returns the index of the applied slots. */
    public LogIndex logIndex() {
        return logIndex.build();
    }

    /** Continues with the stored index. Call it after the restore at startup, before the first slot. */
    public void restoreLogIndex(LogIndex stored) {
        logIndex = new LogIndexBuilder(stored.cutAt(applied, agreedTimeMillis));
    }

    /** Stores all later events in the log, which is open. Call it after {@link #restoreLogIndex}. */
    public void recordEventsIn(EventLog log) {
        events.startWith(log);
        if (log.start() > logIndex().start()) {
            logIndex.trim(log.start());
        }
    }

    /** Returns the size of the events since the last call. */
    public long takeEventBytes() {
        return events.takeUnreportedBytes();
    }

    /** Removes the slots up to the journal's floor from the index. */
    public void trimLogIndex(long floor) {
        logIndex.trim(floor);
    }

    /**
     * Replaces the state in one step between slots. Skips a snapshot that is not newer than the applied state.
     *
     * @param snapshotChain see {@link SnapshotContent#chain}
     * @param state the output of {@link CapturedState#writeTo}
     * @throws IOException if the snapshot cannot be read completely; nothing may be applied afterwards
     */
    public InstallResult restore(SnapshotId id, long slotTimeMillis, long snapshotChain, byte[] table, DataInput state)
            throws IOException {
        return restore(id, slotTimeMillis, snapshotChain, table, () -> application.restore(state));
    }

    /** Replaces the application's state. */
    @FunctionalInterface
    interface StateReplacement {
        void run() throws IOException;
    }

    InstallResult restore(SnapshotId id, long slotTimeMillis, long snapshotChain, byte[] table, StateReplacement state)
            throws IOException {
        requireIntact();
        boolean older = id.slot() <= applied;
        if (!older) {
            broken = true;
            tables = ReplicatedTables.decode(table);
            state.run();
            agreedTimeMillis = slotTimeMillis;
            continueAfter(id.slot(), snapshotChain);
            reportSessions();
        }
        return installResult(id, older);
    }

    StoredHashes newStoredHashes() {
        return new StoredHashes(ownSession, release);
    }

    /** Replaces the tables with the base of a store. The slots up to the store's are then replayed from its results. */
    void continueAt(StoreBase base, ResultBatches results) throws IOException {
        broken = true;
        tables = base.slot() == 0 ? new ReplicatedTables() : ReplicatedTables.decode(base.tables());
        agreedTimeMillis = base.agreedTimeMillis();
        stored = results;
        continueAfter(base.slot(), 0); // only snapshots of a state in memory need the chain
    }

    /** Replays the store's results up to the slot without the log, as if a snapshot had replaced these slots. */
    void replayStored(long lastSlot) {
        requireIntact();
        broken = true;
        while (applied < lastSlot) {
            ResultBatches results = Objects.requireNonNull(stored);
            replayUnreported(results.read(applied + 1).results(), applied + 1, results.lastTape());
        }
        continueAfter(lastSlot, 0);
    }

    /** Applies a slot of which the driver gets no report. */
    private void replayUnreported(Value value, long slot, byte @Nullable [] tape) {
        applyBatch(new Proposal(slot, ANY_BALLOT, value), Batch.decode(value), tape);
        digests.clear();
        ownAttachment.takeResults();
        ownAttachment.takeGap();
        attached.notifyReceivers();
    }

    private void continueAfter(long slot, long snapshotChain) {
        applied = slot;
        chain = new StateHashChain(snapshotChain, slot % digestEverySlots == 0);
        logIndex = new LogIndexBuilder(LogIndex.startingAfter(slot, agreedTimeMillis));
        events.clear();
        digests.clear(); // they describe the replaced state
        GroupRange ofStore = stored == null ? null : stored.rangeAfter(slot);
        ranges.publish(ofStore == null ? tables.range : ofStore);
        exchange.exchange().publish(tables.exchange, slot, agreedTimeMillis);
        attached.forgetPostponed();
        continueHashesOfStore();
        broken = false;
    }

    /** Sends each receiver the state of its session, after the tables were replaced. */
    void reportSessions() {
        attached.forEachReceiver(this::reportSessionState);
    }

    InstallResult installResult(SnapshotId id, boolean skipped) {
        return new InstallResult(
                id,
                skipped,
                restorePoint(id.bytes()),
                tables.sessions.nextSequence(ownSession, ownBoot),
                tables.sessions.resultsOf(ownSession, ownBoot),
                tables.sessions.nothingExpiresBeforeMillis(),
                tables.sessions.bootOf(ownSession) > ownBoot,
                tables.processes.processOf(ownSession, ownBoot));
    }

    RestorePoint restorePoint(long snapshotBytes) {
        return new RestorePoint(applied, agreedTimeMillis, snapshotBytes, tables.members, hasOwnSession());
    }

    // ---- the data of an old cluster -------------------------------------------------------------------------

    /**
     * Like {@link #restore}, for the first snapshot of a cluster that was restored from another cluster's data. Loads
     * the old cluster's state, applies its log at the old positions, and continues after the snapshot's slot.
     */
    InstallResult restoreOldCluster(SnapshotReader reader) throws IOException {
        beginOldCluster(reader.sessions(), reader.meta().agreedTimeMillis());
        if (reader.meta().stateSlot() > 0) {
            application.restore(reader.state());
        }
        SnapshotFiles.requireFullyRead(reader.id(), reader.readToEnd());
        applyOldLog(reader, 0, old -> {});
        continueAfter(reader.id().slot(), reader.meta().chain());
        reportSessions();
        return installResult(reader.id(), false);
    }

    /** Loads the tables of an old cluster, without its members. They are empty if it had no snapshot. */
    void beginOldCluster(byte[] encoded, long timeMillis) throws IOException {
        requireIntact();
        broken = true;
        stored = null;
        tables = encoded.length == 0 ? new ReplicatedTables() : ReplicatedTables.decodeWithoutMembers(encoded);
        agreedTimeMillis = timeMillis;
    }

    /** Replays all results of an old cluster's store. */
    void replayOldSlots(ResultBatches results, long baseSlot) {
        for (long slot = baseSlot + 1; slot <= results.storeSlot(); slot++) {
            replayUnreported(withoutMembers(results.read(slot).results()), slot, results.lastTape());
        }
    }

    /** Applies the old log after a slot. Its slot numbers have gaps if the old cluster was itself restored. */
    void applyOldLog(SnapshotReader reader, long afterSlot, Consumer<Proposal> onApplied) throws IOException {
        try {
            reader.readLog(new OldLogFilter(afterSlot, old -> {
                replayUnreported(withoutMembers(old.value()), old.slot(), null);
                onApplied.accept(old);
            }));
        } catch (ApplyFailedException | RangeKeeper.MissingKeysException failed) {
            throw new IOException("the log of the old cluster cannot be applied: " + failed.getMessage(), failed);
        }
        GroupRange old = tables.range;
        if (old != null && applied != reader.id().slot() - 1) {
            // The restore has set no range. The old one's version and pause mean nothing in this cluster.
            tables.range = new GroupRange(0, old.owned(), 0, old.isNewborn());
        }
    }

    private static Value withoutMembers(Value old) {
        return MembershipCommands.find(old) == null
                ? old
                : Batch.noOp(Batch.agreedTimeMillisOf(old)).encode();
    }

    // ---- status ---------------------------------------------------------------------------------------------

    public Application application() {
        return application;
    }

    /** Returns the group's hash slots and forks. Any thread may call this. */
    public RangeKeeper ranges() {
        return ranges;
    }

    /** Returns the group's messages and transactions. Any thread may call this. */
    public Exchange exchange() {
        return exchange.exchange();
    }

    /** Returns whether a command has waited for a lock since the last call. */
    public boolean takeHasPostponed() {
        boolean had = hasPostponed;
        hasPostponed = false;
        return had;
    }

    /** Returns the cluster's clock, which is the highest timestamp in the applied slots. */
    public long agreedTimeMillis() {
        return agreedTimeMillis;
    }

    /** Returns the version of the state machine's behaviour. */
    public int release() {
        return release;
    }

    /** Returns the last slot that a read sees. While a store's slots are replayed, it is above {@link #applied}. */
    public long stateSlot() {
        return stored == null ? applied : Math.max(applied, stored.storeSlot());
    }

    /** Returns the last completely applied slot. */
    public long applied() {
        return applied;
    }

    /** Returns the number of commands that the state machine has applied in this process. */
    public long appliedCommands() {
        return appliedCommands;
    }

    /** Returns the census of the current session table. Any thread may call this. */
    public SessionCensus sessionCensus() {
        return tables.sessions.census();
    }

    /** Returns the number of sessions in the table. */
    public int sessionCount() {
        return tables.sessions.size();
    }
}
