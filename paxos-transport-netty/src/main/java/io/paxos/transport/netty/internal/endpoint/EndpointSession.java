// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.endpoint;

import io.paxos.internal.base.GroupRange;
import io.paxos.internal.model.Command;
import io.paxos.internal.node.client.SessionAdmission;
import io.paxos.internal.session.SessionOpening;
import io.paxos.internal.session.SessionReceiver;
import io.paxos.internal.session.SessionResult;
import io.paxos.internal.session.SessionUser;
import io.paxos.model.HashSlotRange;
import io.paxos.model.HashSlots;
import io.paxos.model.SessionId;
import io.paxos.transport.netty.internal.wire.ClientMessage;
import io.paxos.transport.netty.internal.wire.ClientMessage.Refusal;
import io.paxos.transport.netty.internal.wire.ReportedRange;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One <em>attachment</em>: a connection's subscription to the results of a client session. It forwards the node's
 * reports to the connection, and counts the commands in flight. The node's threads call the methods of
 * {@link SessionReceiver}. The event loop calls all others.
 */
final class EndpointSession implements SessionReceiver {

    /** A report about a session, queued for the event loop. */
    sealed interface Update {

        /** Returns the attachment that the report belongs to. */
        EndpointSession session();

        record Attached(EndpointSession session, long nextSequence, List<SessionResult> cachedResults)
                implements Update {}

        record Results(EndpointSession session, List<SessionResult> results) implements Update {}

        record Gap(EndpointSession session, long nextSequence) implements Update {}

        record Refused(EndpointSession session, long firstSequence, Refusal why) implements Update {}

        record Rejected(EndpointSession session, ClientMessage.Rejected message) implements Update {}

        record Ended(EndpointSession session, String why) implements Update {}
    }

    /** Consecutive commands in flight that arrived together. */
    private static final class Run {
        private long lastSequence;
        private int commands;
        private long bytes;
    }

    /** The id that the client has chosen. */
    final SessionId id;

    /** See {@link SessionUser#idInLog}. */
    final SessionId idInLog;

    private final NodeChannel node;

    /** The {@link ReportedRange} when this attachment began. Earlier attachments may carry other keys. */
    private final HashSlotRange owned;

    private final ArrayDeque<Run> inFlight = new ArrayDeque<>();

    /** The highest command sequence number that was counted as in flight. A command at or below it is a resend. */
    private long lastCountedSequence;

    private boolean isForbidden;

    /** The lowest sequence number that was dropped because the session's opening was not applied, or 0. */
    private long firstWithheldSequence;

    /** The sequence number of a transaction that the client must send again, or 0. */
    private long deferredSequence;

    /** The request to the placement that this transaction waits for, or null. */
    private @Nullable CompletableFuture<Optional<String>> preparation;

    final SessionAdmission admission = new SessionAdmission(this::sendRejection);

    /** The sequence number of the session's next command to apply, according to the reports sent to the client. */
    private long nextSequenceToApply;

    EndpointSession(SessionId id, SessionId idInLog, NodeChannel node, HashSlotRange owned) {
        this.owned = owned;
        this.idInLog = idInLog;
        this.id = id;
        this.node = node;
    }

    /** Returns the form in which a command of the client enters the log. */
    Command inLog(Command sent, SessionUser user) {
        if (user.isDefault()) {
            return sent;
        }
        byte[] payload = sent.kind() == Command.Kind.SESSION_OPEN ? openingInLog(sent.payload(), user) : sent.payload();
        return sent.with(idInLog, payload);
    }

    private static byte[] openingInLog(byte[] sent, SessionUser user) {
        try {
            return user.openingInLog(SessionOpening.decode(sent)).encode();
        } catch (IllegalArgumentException malformed) {
            return sent; // the session table refuses it
        }
    }

    /** Reports the session as absent, without asking the node. None of its commands may enter the log. */
    void forbid() {
        isForbidden = true;
        attached(1, List.of());
    }

    boolean isForbidden() {
        return isForbidden;
    }

    /** Records a dropped command, which the client must send again. */
    void withhold(long sequence) {
        firstWithheldSequence = hasWithheld() ? Math.min(firstWithheldSequence, sequence) : sequence;
    }

    boolean hasWithheld() {
        return firstWithheldSequence > 0;
    }

    /** Asks the client to send the dropped commands again. */
    void requestWithheld(ResponsePacker answers) {
        answers.message(new ClientMessage.Gap(id, Math.max(firstWithheldSequence, nextSequenceToApply)));
        firstWithheldSequence = 0;
    }

    /** Asks the client to send a transaction again after a pause; see {@link TransactionGate}. */
    void defer(long sequence, @Nullable CompletableFuture<Optional<String>> awaited) {
        deferredSequence = sequence;
        preparation = awaited;
        refused(sequence, Refusal.OVERLOADED);
    }

    @Nullable
    CompletableFuture<Optional<String>> preparationOf(long sequence) {
        return sequence == deferredSequence ? preparation : null;
    }

    void onAdmitted(long sequence) {
        if (sequence == deferredSequence) {
            deferredSequence = 0;
        }
    }

    /**
     * Returns whether to drop a command, because an earlier one is rejected or deferred. A forwarded command would turn
     * a later rejection of the deferred one into an unknown outcome.
     */
    boolean isBlocked(long sequence) {
        boolean isDeferring = deferredSequence > 0 && deferredSequence >= nextSequenceToApply;
        return admission.isBlocked(sequence) || (isDeferring && sequence > deferredSequence);
    }

    /** Answers a command that does not enter the log. */
    void answer(Command command, SessionResult.Status status) {
        results(List.of(new SessionResult(command.sequence(), status, null, new byte[0])));
    }

    // ---- threads of the node ----------------------------------------------------------------------------------------

    @Override
    public void attached(long nextSequence, List<SessionResult> cachedResults) {
        node.enqueue(new Update.Attached(this, nextSequence, cachedResults));
    }

    @Override
    public void results(List<SessionResult> results) {
        node.enqueue(new Update.Results(this, results));
    }

    @Override
    public void gap(long nextSequence) {
        node.enqueue(new Update.Gap(this, nextSequence));
    }

    @Override
    public void refused(long firstSequence, Refusal reason) {
        node.enqueue(new Update.Refused(this, firstSequence, reason));
    }

    @Override
    public void ended(String reason) {
        node.enqueue(new Update.Ended(this, reason));
    }

    // ---- the event loop ---------------------------------------------------------------------------------------------

    /**
     * Counts a command as in flight, unless it is a resend.
     *
     * @param beginsRun whether the command begins a new {@link Run}
     */
    void countInFlight(long sequence, int bytes, boolean beginsRun, Load load) {
        if (sequence <= lastCountedSequence) {
            return;
        }
        lastCountedSequence = sequence;
        Run run = beginsRun ? null : inFlight.peekLast();
        if (run == null) {
            run = new Run();
            inFlight.add(run);
        }
        run.lastSequence = sequence;
        run.commands++;
        run.bytes += bytes;
        load.add(1, bytes);
    }

    private void sendRejection(long sequence, boolean neverForwarded, String reason) {
        node.enqueue(new Update.Rejected(this, new ClientMessage.Rejected(id, sequence, neverForwarded, reason)));
    }

    /** Rejects a command whose key the client knows to belong to another group. Returns whether it did. */
    boolean rejectIfMisdirected(Command command) {
        boolean isMisdirected = owned.count() < HashSlots.COUNT
                && command.kind() == Command.Kind.COMMAND
                && !node.gateway().keys(command.payload()).stream().allMatch(owned::containsKey);
        if (isMisdirected) {
            admission.reject(command.sequence(), GroupRange.settled(0, owned).describeRefusal());
        }
        return isMisdirected;
    }

    void advanceNextSequence(long sequence) {
        nextSequenceToApply = Math.max(nextSequenceToApply, sequence);
    }

    /** Stops counting the commands up to this sequence. */
    void releaseUpTo(long sequence, Load load) {
        Run head = inFlight.peekFirst();
        while (head != null && head.lastSequence <= sequence) {
            inFlight.remove();
            load.add(-head.commands, -head.bytes);
            head = inFlight.peekFirst();
        }
        if (head != null) {
            shrink(head, sequence, load);
        }
    }

    /** Removes the answered part of a run. Assumes that all of its commands have the same size. */
    private static void shrink(Run run, long sequence, Load load) {
        int commands = (int) Math.max(0, run.commands - (run.lastSequence - sequence));
        if (commands > 0) {
            long bytes = run.bytes * commands / run.commands;
            run.commands -= commands;
            run.bytes -= bytes;
            load.add(-commands, -bytes);
        }
    }

    /** Stops counting all commands of this session. */
    void releaseAll(Load load) {
        releaseUpTo(Long.MAX_VALUE, load);
        lastCountedSequence = 0;
    }

    /** The commands and payload bytes that one connection has in flight. */
    static final class Load {
        private int commands;
        private long bytes;

        int commands() {
            return commands;
        }

        long bytes() {
            return bytes;
        }

        void add(int moreCommands, long moreBytes) {
            commands += moreCommands;
            bytes += moreBytes;
        }
    }
}
