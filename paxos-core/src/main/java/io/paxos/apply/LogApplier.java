// SPDX-License-Identifier: Apache-2.0
package io.paxos.apply;

import io.paxos.model.Batch;
import io.paxos.model.Command;
import io.paxos.model.Entry;
import io.paxos.model.Membership;
import io.paxos.model.MembershipCommands;
import io.paxos.model.MembershipHistory;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import io.paxos.model.Proposal;
import io.paxos.model.SessionId;
import io.paxos.model.SnapshotId;
import io.paxos.model.Value;
import io.paxos.session.SessionReceiver;
import io.paxos.session.SessionResult;
import io.paxos.session.SessionResult.Status;
import io.paxos.session.SessionTable;
import io.paxos.snapshot.SnapshotReader;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Applies chosen slots in order. Checks each command against the session table to skip duplicates, calls the state
 * machine, and reports outcomes to the sessions attached to this node.
 *
 * <p>Every node applies the same log, so a session may attach to any node and results never travel between nodes. The
 * node's own session is always attached, and its results go to the driver. Client results go directly to their
 * receivers.
 *
 * <p>Only one thread may use this object at a time. Any exception stops the node and leaves the failed slot unapplied.
 * Nothing may be applied afterwards.
 */
public final class LogApplier {

    private static final byte[] NO_RESULT = new byte[0];

    private final Application application;
    private final SessionId ownSession;
    private final long ownBoot;
    private final int release;
    private final long digestEverySlots;
    private final AttachedSession ownAttachment;
    private final AttachedSessions attached;
    private SessionTable sessions = new SessionTable();
    private NodeProcesses processes = new NodeProcesses();
    private StateHashChain chain = new StateHashChain(0, true);

    /**
     * Null until the log enables membership changes. Until then, snapshots omit the table and keep their old format.
     */
    private @Nullable MemberTable members;

    private volatile @Nullable Membership foundingMembership;
    private long applied;
    private long appliedCommands;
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
        if (broken) {
            throw new IllegalStateException("apply stopped permanently at slot " + (applied + 1));
        }
        broken = true;
        long bytes = 0;
        for (Proposal proposal : chosen) {
            applySlot(proposal);
            bytes += proposal.value().length();
        }
        broken = false;
        AppliedReport report = new AppliedReport(
                applied,
                bytes,
                ownAttachment.takeResults(),
                ownAttachment.takeGap(),
                superseded,
                processes.processOf(ownSession, ownBoot),
                agreedTimeMillis,
                sessions.nothingExpiresBeforeMillis(),
                takeDigests(),
                members,
                hasOwnSession(),
                logIndex.build());
        attached.notifyReceivers();
        return report;
    }

    private boolean hasOwnSession() {
        return sessions.bootOf(ownSession) > 0;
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
        Batch batch = Batch.decode(proposal.value());
        if (batch.group() != 0 || batch.featureLevel() > MembershipHistory.FEATURE_LEVEL) {
            throw new IllegalStateException("slot " + slot + ": group " + batch.group() + " at feature level "
                    + batch.featureLevel() + " is unknown to this version");
        }
        // Timestamps in the log can decrease. Leader A proposes time 400 in slot 12 and crashes. B, elected without A,
        // proposes time 500 in slot 11 and crashes. C finds both votes and must propose them unchanged. Every replica
        // takes the same maximum, so the cluster's clock (agreed time) never decreases.
        agreedTimeMillis = Math.max(agreedTimeMillis, batch.agreedTimeMillis());
        sessions.timeIs(agreedTimeMillis);
        List<Command> commands = batch.commands();
        boolean nodeReturned = false;
        long appliedBefore = appliedCommands;
        for (int index = 0; index < commands.size(); index++) {
            applyCommand(new Position(slot, index), commands.get(index));
            nodeReturned |= isOpeningAfterRestart(commands.get(index));
        }
        logIndex.endSlot(
                proposal,
                agreedTimeMillis,
                appliedCommands > appliedBefore && batch.agreedTimeMillis() < agreedTimeMillis);
        chain.endSlot(slot, proposal.value().checksum());
        applied = slot;
        boolean intervalEnds = slot % digestEverySlots == 0;
        if (intervalEnds || nodeReturned) {
            digests.add(chain.digest(slot, release, application.digest()));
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

    private void applyCommand(Position position, Command command) {
        switch (command.kind()) {
            case NO_OP, TICK -> {}
            case SESSION_OPEN, COMMAND, SESSION_CLOSE, NODE_ADDRESS -> applySessionCommand(position, command);
            case MEMBERSHIP, MEMBERSHIP_COMPLETE, FEATURE_LEVEL -> changeMembers(position.slot(), command);
        }
    }

    private void changeMembers(long slot, Command command) {
        MemberTable before = members != null
                ? members
                : MemberTable.founded(
                        Objects.requireNonNull(foundingMembership, "the founding membership was not set"));
        MemberTable after = before.after(slot, command);
        MembershipHistory history = after.history();
        if (history.featureLevel() > MembershipHistory.FEATURE_LEVEL) {
            throw new IllegalStateException(
                    "slot " + slot + ": feature level " + history.featureLevel() + " is unknown to this version");
        }
        if (history.lastChangeSlot() != slot) {
            return;
        }
        members = after;
        if (history.isComplete() && command.kind() != Command.Kind.FEATURE_LEVEL) {
            sessions.dropResults(after::isOfRemovedMember);
        }
    }

    private void applySessionCommand(Position position, Command command) {
        SessionTable.Verdict verdict = sessions.judge(command, agreedTimeMillis);
        chain.addVerdict(verdict);
        if (verdict != SessionTable.Verdict.APPLY && command.kind() == Command.Kind.COMMAND) {
            logIndex.onSkipped(position, agreedTimeMillis);
        }
        if (command.kind() == Command.Kind.SESSION_OPEN && command.session().owner() != 0) {
            processes.onOpening(command);
        }
        AttachedSession local = attached.find(command.session());
        if (verdict == SessionTable.Verdict.APPLY) {
            SessionResult result = execute(position, command);
            if (local != null && local.boot() == command.boot()) {
                attached.result(local, result);
            }
            // A later boot means that another process runs on a copy of this directory and has replaced this one.
            superseded |= local == ownAttachment && command.boot() > ownBoot;
        } else if (local != null && local.boot() == command.boot()) {
            SessionResult refused = resultOfSkipped(verdict, position, command);
            if (refused != null) {
                attached.result(local, refused);
            } else if (verdict == SessionTable.Verdict.GAP || verdict == SessionTable.Verdict.NOT_OPEN) {
                attached.onGap(local, sessions.nextSequence(command.session(), command.boot()));
            }
        }
    }

    /** Executes a command that is the next in its session. */
    private SessionResult execute(Position position, Command command) {
        if (command.kind() == Command.Kind.SESSION_CLOSE) {
            if (command.session().owner() != 0) {
                throw new IllegalStateException("position " + position + ": this version cannot apply " + command);
            }
            return sessions.closed(position, agreedTimeMillis);
        }
        if (command.kind() == Command.Kind.NODE_ADDRESS && members != null) {
            Map.Entry<NodeId, NodeAddress> entry = MemberTableCodec.decodeAddress(ByteBuffer.wrap(command.payload()));
            members = members.withAddress(entry.getKey(), entry.getValue());
        }
        byte[] result = command.kind() == Command.Kind.COMMAND ? callStateMachine(position, command) : NO_RESULT;
        chain.addResult(result);
        return sessions.applied(position, result);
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
        Status status =
                switch (verdict) {
                    case NOT_OPEN, CLOSED, TOO_LATE -> Status.EXPIRED;
                    case TOO_MANY -> Status.REFUSED_TOO_MANY_SESSIONS;
                    case COLLISION -> Status.COLLISION;
                    case OUT_OF_RANGE -> Status.REFUSED_OUT_OF_RANGE;
                    case DUPLICATE -> command.kind() == Command.Kind.SESSION_OPEN ? Status.APPLIED : null;
                    case APPLY, GAP -> null;
                };
        return status == null ? null : new SessionResult(command.sequence(), status, position, NO_RESULT);
    }

    private byte[] callStateMachine(Position position, Command command) {
        byte[] result;
        try {
            result = application.apply(new Entry(position, agreedTimeMillis, command.session(), command.payload()));
        } catch (Throwable thrown) {
            throw new ApplyFailedException(position, thrown);
        }
        if (result == null) {
            throw new IllegalStateException("position " + position + ": the state machine returned null");
        }
        appliedCommands++;
        return result;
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
                sessions.nextSequence(session.id(), session.boot()), sessions.resultsOf(session.id(), session.boot()));
    }

    /** Returns the status of a command as of the last applied slot. */
    public CommandStatus statusOf(SessionId session, long boot, long sequence) {
        SessionTable.Fate fate = sessions.fateOf(session, boot, sequence);
        if (fate != SessionTable.Fate.TOOK_EFFECT) {
            return new CommandStatus(fate, null);
        }
        for (SessionResult result : sessions.resultsOf(session, boot)) {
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
        ByteArrayOutputStream table = new ByteArrayOutputStream();
        try {
            if (members != null) {
                MemberTableCodec.write(members, new DataOutputStream(table));
            }
            sessions.writeTo(new DataOutputStream(table));
            processes.writeTo(new DataOutputStream(table));
        } catch (IOException impossible) {
            throw new IllegalStateException("a table in memory could not be written", impossible);
        }
        CapturedState state = application.capture();
        logIndex.sample(applied, agreedTimeMillis);
        return new SnapshotContent(
                applied,
                agreedTimeMillis,
                chain.value(),
                table.toByteArray(),
                state,
                members == null ? null : members.history(),
                logIndex.build());
    }

    /** Returns the index of the applied slots. */
    public LogIndex logIndex() {
        return logIndex.build();
    }

    /** Continues with the stored index. Call it after the restore at startup, before the first slot. */
    public void restoreLogIndex(LogIndex stored) {
        logIndex = new LogIndexBuilder(stored.cutAt(applied, agreedTimeMillis));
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
        if (broken) {
            throw new IllegalStateException("apply stopped permanently at slot " + (applied + 1));
        }
        boolean older = id.slot() <= applied;
        if (!older) {
            broken = true;
            members = MemberTableCodec.read(table);
            readSessions(table);
            application.restore(state);
            applied = id.slot();
            agreedTimeMillis = slotTimeMillis;
            continueAfterSnapshot(snapshotChain);
            broken = false;
            attached.forEachReceiver(this::reportSessionState);
        }
        return installResult(id, older);
    }

    /**
     * Like {@link #restore}, for the first snapshot of a cluster that was restored from another cluster's data. Loads
     * the old cluster's state, applies its log at the old positions, and continues after the snapshot's slot. The old
     * cluster's members are left out.
     */
    InstallResult restoreOldCluster(SnapshotReader reader) throws IOException {
        if (broken) {
            throw new IllegalStateException("apply stopped permanently at slot " + (applied + 1));
        }
        broken = true;
        if (reader.meta().stateSlot() > 0) {
            readSessions(reader.sessions());
            application.restore(reader.state());
        }
        SnapshotFiles.requireFullyRead(reader.id(), reader.readToEnd());
        agreedTimeMillis = reader.meta().agreedTimeMillis();
        try {
            reader.readLog(this::applyOldSlot);
        } catch (ApplyFailedException failed) {
            throw new IOException("the log of the old cluster cannot be applied: " + failed.getMessage(), failed);
        }
        applied = reader.id().slot();
        continueAfterSnapshot(reader.meta().chain());
        broken = false;
        attached.forEachReceiver(this::reportSessionState);
        return installResult(reader.id(), false);
    }

    private void continueAfterSnapshot(long snapshotChain) {
        chain = new StateHashChain(snapshotChain, applied % digestEverySlots == 0);
        logIndex = new LogIndexBuilder(LogIndex.startingAfter(applied, agreedTimeMillis));
    }

    private void applyOldSlot(Proposal old) {
        applied = old.slot() - 1; // if the old cluster was itself restored, its slot numbers have gaps
        Value value = MembershipCommands.find(old.value()) == null
                ? old.value()
                : Batch.noOp(Batch.agreedTimeMillisOf(old.value())).encode();
        applySlot(new Proposal(old.slot(), old.ballot(), value));
        digests.clear();
        attached.notifyReceivers();
    }

    private void readSessions(byte[] table) throws IOException {
        DataInputStream tables = new DataInputStream(new ByteArrayInputStream(MemberTableCodec.strip(table)));
        sessions = SessionTable.readFrom(tables);
        processes = NodeProcesses.readFrom(tables);
    }

    private InstallResult installResult(SnapshotId id, boolean skipped) {
        return new InstallResult(
                id,
                skipped,
                new RestorePoint(applied, agreedTimeMillis, id.bytes(), members, hasOwnSession()),
                sessions.nextSequence(ownSession, ownBoot),
                sessions.resultsOf(ownSession, ownBoot),
                sessions.nothingExpiresBeforeMillis(),
                sessions.bootOf(ownSession) > ownBoot,
                processes.processOf(ownSession, ownBoot));
    }

    /** Returns the cluster's clock, which is the highest timestamp in the applied slots. */
    public long agreedTimeMillis() {
        return agreedTimeMillis;
    }

    /** Returns the version of the state machine's behaviour. */
    public int release() {
        return release;
    }

    /** Returns the last completely applied slot. */
    public long applied() {
        return applied;
    }

    /** Returns the number of commands that the state machine has applied in this process. */
    public long appliedCommands() {
        return appliedCommands;
    }

    /** Returns the number of sessions in the table. */
    public int sessionCount() {
        return sessions.size();
    }
}
