// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base.admission;

import io.paxos.internal.model.Command;
import java.util.ArrayList;
import java.util.List;

/**
 * Bounds the growth of the log while a witness is full. Not thread-safe.
 *
 * <p>A session is applied in order. So a refused write would block all later commands of its session, also those of the
 * repair. A node therefore stops its writes before they get their sequence numbers. It {@linkplain #vouchFor vouches
 * for} the earlier ones, and the leader admits those. The leader's own gate refuses the writes of all other senders.
 */
public final class WitnessGate {

    /** A replica's answer to a relayed command. Version 0.5.0 reports an overload only for exactly this text. */
    public static final Objection FULL = new Objection(
            Objection.Cause.BLOCKED, RefusalTexts.textOf(RefusalCause.WITNESS_FULL, ". See the health of the hosts"));

    /** Holds the end of the largest default transaction, and thousands of sessions and ticks. */
    public static final int RESERVE_BYTES = 2 << 20;

    private boolean isFull;
    private long usedBytes;

    public void setFull(boolean isNowFull) {
        isFull = isNowFull;
        usedBytes = 0;
    }

    public boolean isFull() {
        return isFull;
    }

    /** Returns whether the command may enter the log, and charges it to the reserve in that case. */
    public boolean admit(Command.Kind kind, int payloadBytes) {
        if (!isFull) {
            return true;
        }
        return switch (CommandRules.of(kind).atFullWitness()) {
            case REFUSED -> false;
            case PASSES -> true;
            case USES_RESERVE -> {
                boolean hasSpace = usedBytes < RESERVE_BYTES;
                usedBytes += hasSpace ? Command.OVERHEAD_BYTES + payloadBytes : 0;
                yield hasSpace;
            }
        };
    }

    /**
     * Marks commands that have passed the gate of their own node. The mark is a {@code NO_OP} that repeats the last
     * sequence number, so a leader of version 0.4.0 discards it as a duplicate.
     */
    public static List<Command> vouchFor(List<Command> ofOneNode) {
        Command last = ofOneNode.get(ofOneNode.size() - 1);
        List<Command> marked = new ArrayList<>(ofOneNode);
        marked.add(new Command(
                Command.Kind.NO_OP,
                last.session(),
                last.boot(),
                last.sequence(),
                last.acknowledgedBelow(),
                new byte[0]));
        return marked;
    }

    /** Returns whether the list ends with the mark of {@link #vouchFor}. */
    public static boolean isVouchedFor(List<Command> commands) {
        if (commands.size() < 2) {
            return false;
        }
        Command last = commands.get(commands.size() - 1);
        return last.kind() == Command.Kind.NO_OP && last.session().owner() != 0;
    }
}
