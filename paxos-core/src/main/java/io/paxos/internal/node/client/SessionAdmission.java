// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.client;

import io.paxos.internal.base.admission.Objection;
import io.paxos.internal.model.Command;
import org.jspecify.annotations.Nullable;

/** Decides which commands of one attachment may reach the log. See {@link RejectionFence}. Not thread-safe. */
public final class SessionAdmission {

    /** Checks the content of a command. */
    public interface Validator {
        @Nullable
        Objection objectionTo(Command command);
    }

    /** Sends a rejection to {@link ClientSession#onRejected}. */
    public interface RejectionSender {
        void sendRejection(long sequence, boolean neverForwarded, String reason);
    }

    /** What the node does with a command. */
    public enum Decision {
        FORWARD,
        /** This command or an earlier one is rejected. */
        DROP,
        /** The node cannot decide yet. It must ask the client to repeat this command and all later ones. */
        DEFER
    }

    private final RejectionFence fence = new RejectionFence();
    private final RejectionSender rejections;

    public SessionAdmission(RejectionSender rejections) {
        this.rejections = rejections;
    }

    /** Validates the command, unless an earlier one is rejected. */
    public Decision decide(Command command, Validator validator) {
        long sequence = command.sequence();
        if (fence.isBlocked(sequence)) {
            return Decision.DROP;
        }
        Objection objection = validator.objectionTo(command);
        if (objection == null) {
            fence.onForwarded(sequence);
            return Decision.FORWARD;
        }
        if (objection.isUndecided()) {
            return Decision.DEFER;
        }
        reject(sequence, objection.reason());
        return Decision.DROP;
    }

    /** Rejects a command, and blocks the later ones. */
    public void reject(long sequence, String reason) {
        rejections.sendRejection(sequence, fence.block(sequence), reason);
    }

    public boolean isBlocked(long sequence) {
        return fence.isBlocked(sequence);
    }

    /** Records a command that may reach the log without a call of {@link #decide}. */
    public void onForwarded(long sequence) {
        fence.onForwarded(sequence);
    }
}
