// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client;

import org.jspecify.annotations.Nullable;

/**
 * Decides whether a log has lost what a client has seen. It compares a number that only rises within one history, such
 * as the slot. Not thread-safe.
 * <pre>
 * INTACT ── a linearizable answer is too low ──▶ LOST ── the nodes restart with the earlier history ──▶ INTACT
 * </pre>
 *
 * <p>New writes let a rewound log pass the client's number again. That ends no loss, so the caller keeps reporting
 * answers while the log is lost.
 */
public final class RewindVerdict {
    /** The pause between two linearizable reads of a lost log. */
    public static final int PAUSE_MILLIS = 250;

    private @Nullable String loss;

    /** The latest number of the rewound log. */
    private long reached;

    /** Returns the failure of all calls for a cause. */
    public static String describeLoss(String cause) {
        return "the cluster has lost what this client has seen: " + cause
                + ". Start the nodes on their latest volumes, or restart this client to accept the loss";
    }

    /** Returns why all calls must fail, or null. */
    public @Nullable String loss() {
        return loss;
    }

    /** Records a loss, and the number that the rewound log has now. */
    public void onLost(String cause, long current) {
        loss = describeLoss(cause);
        reached = current;
    }

    /**
     * Records that a log has dropped the evidence, which counts as a loss.
     *
     * @param log names the log, such as "its placement"
     */
    public void onEvidenceDropped(String log, long current) {
        loss = "this client cannot check that the cluster still has what it has seen: " + log
                + " has had too many restarts or elections since their last contact."
                + " Make sure that the nodes run on their latest volumes, and restart this client";
        reached = current;
    }

    /**
     * Takes a linearizable answer of a lost log, and ends the loss if it seems to come from the client's history.
     * A rewound log that has grown unobserved passes too, so prefer other evidence.
     *
     * @param isNewConnection whether the node may have restarted since the previous answer
     */
    public void onAnswer(long current, boolean isNewConnection, long seen) {
        if (isNewConnection && current >= seen && (reached < seen || current < reached)) {
            loss = null;
        }
        reached = current;
    }

    /** Takes a linearizable answer that is known to come from a rewound log. */
    void onRewoundAnswer(long current) {
        reached = current;
    }

    /** Ends the loss, because the client's history has returned, or another log has replaced this one. */
    public void reset() {
        loss = null;
    }
}
