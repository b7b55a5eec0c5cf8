// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.relay;

import io.paxos.internal.base.FieldBuffer;
import io.paxos.internal.base.admission.Objection;
import io.paxos.internal.group.exchange.ExchangeCommand.Part;
import io.paxos.internal.host.placement.GroupRecord;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks that each group of a transaction has the release that its part needs. Only this host may be able to tell. The
 * coordinator checks just its own part, and its courier may run old code, which sees nothing new in the others.
 *
 * <p>This host's replica of a group knows the releases of its members. Without one, the host asks another replica, once
 * for each release. Thread-safe.
 */
public final class PartReleases {
    /** The first byte of the call that asks whether all members have a release. That release follows. */
    private static final int ASK_RELEASE = 0xFE;

    private static final Objection ASKING =
            new Objection(Objection.Cause.UNDECIDED, "a group has not confirmed the release that its part needs");

    private record Question(int group, int release) implements Comparable<Question> {
        @Override
        public int compareTo(Question other) {
            return group != other.group ? Integer.compare(group, other.group) : Integer.compare(release, other.release);
        }
    }

    private final RelayParts parts;
    private final RelayedExchange exchange;

    // Guarded by this object.
    private final Map<Integer, Integer> ownReleases = new TreeMap<>();
    private final Map<Integer, Integer> confirmed = new TreeMap<>();
    private final Map<Question, Objection> objections = new TreeMap<>();

    PartReleases(RelayParts parts, RelayedExchange exchange) {
        this.parts = parts;
        this.exchange = exchange;
    }

    /** Returns whether the groups of all parts but the first can apply every command that this host knows. */
    boolean needNoCheck(List<Part> all) {
        for (Part part : all.subList(1, all.size())) {
            int own = ownRelease(part.group());
            if (own < 0 || (own > 0 && !hasRelease(part.group(), own))) {
                return false;
            }
        }
        return true;
    }

    /**
     * Returns the objection to a part other than the first, or null. Calls the state machines, and so may block.
     *
     * @param demands whether a part may raise the agreed release of its group. If not, no other host is asked
     */
    public @Nullable Objection objectionTo(List<Part> all, boolean demands) {
        for (Part part : all.subList(1, all.size())) {
            Objection objection =
                    parts.ports().placement().groups().containsKey(part.group()) ? objectionTo(part, demands) : null;
            if (objection != null) {
                return objection;
            }
        }
        return null;
    }

    private @Nullable Objection objectionTo(Part part, boolean demands) {
        RelayMachine machine = parts.ports().machine(part.group());
        int own;
        try {
            own = machine.release();
        } catch (RuntimeException failed) {
            return Objection.invalid("this host cannot check commands: " + failed.getMessage());
        }
        synchronized (this) {
            ownReleases.put(part.group(), own);
        }
        if (own == 0 || hasRelease(part.group(), own)) {
            return null;
        }
        int required = Math.min(
                own,
                part.commands().stream()
                        .mapToInt(machine::requiredRelease)
                        .max()
                        .orElse(0));
        if (required <= Objection.assumedRelease(own)) {
            return null;
        }
        RelayTarget replica = ownReplica(part.group());
        if (replica == null) {
            return ask(new Question(part.group(), required), demands);
        }
        if (demands) {
            replica.demandRelease(required);
        }
        return replica.objectionToRelease(required);
    }

    private synchronized int ownRelease(int group) {
        return ownReleases.getOrDefault(group, -1);
    }

    private boolean hasRelease(int group, int release) {
        RelayTarget replica = ownReplica(group);
        return replica != null ? replica.objectionToRelease(release) == null : isConfirmed(group, release);
    }

    private synchronized boolean isConfirmed(int group, int release) {
        return confirmed.getOrDefault(group, 0) >= release;
    }

    private @Nullable RelayTarget ownReplica(int group) {
        GroupRecord listed = parts.ports().placement().groups().get(group);
        return listed != null && listed.replicas().containsKey(parts.self())
                ? parts.ports().replica(group)
                : null;
    }

    private @Nullable Objection ask(Question question, boolean maySend) {
        synchronized (this) {
            if (isConfirmed(question.group, question.release)) {
                return null;
            }
            Objection known =
                    maySend ? objections.putIfAbsent(question, ASKING) : objections.getOrDefault(question, ASKING);
            if (known != null) {
                return known;
            }
        }
        exchange.post(() -> send(question));
        return ASKING;
    }

    /** Learns why the group lacks the release. The reason is empty if the group has it, and null after a timeout. */
    private void send(Question question) {
        byte[] request = FieldBuffer.empty()
                .putByte(ASK_RELEASE)
                .putInt(question.release)
                .toArray();
        long deadlineMillis =
                exchange.transactions().nowMillis() + parts.settings().answerMillis();
        exchange.call(question.group, request, deadlineMillis, answer -> onAnswer(question, reasonIn(answer)));
    }

    private synchronized void onAnswer(Question question, @Nullable String reason) {
        if (reason != null && !reason.isEmpty()) {
            objections.put(question, new Objection(Objection.Cause.BLOCKED, reason));
            long timeoutMillis = parts.settings().timeoutMillis();
            exchange.post(() -> exchange.transactions().schedule(timeoutMillis, () -> forget(question)));
            return;
        }
        if (reason != null) {
            confirmed.merge(question.group, question.release, Math::max);
        }
        forget(question);
    }

    private synchronized void forget(Question question) {
        objections.remove(question);
    }

    private static @Nullable String reasonIn(byte @Nullable [] answer) {
        return answer == null ? null : FieldBuffer.read(ByteBuffer.wrap(answer), FieldBuffer::getText);
    }

    /** Answers a question with the replica's objection, or with an empty text. Returns false for any other call. */
    static boolean serve(byte[] request, RelayTarget replica, RelayTarget.Reply reply) {
        if (request.length != 1 + Integer.BYTES || Byte.toUnsignedInt(request[0]) != ASK_RELEASE) {
            return false;
        }
        int required = ByteBuffer.wrap(request).getInt(1);
        replica.demandRelease(required);
        Objection objection = replica.objectionToRelease(required);
        if (objection != null && objection.isUndecided()) {
            reply.unavailable(objection.reason());
        } else {
            reply.answer(FieldBuffer.empty()
                    .putText(objection == null ? "" : objection.reason())
                    .toArray());
        }
        return true;
    }
}
