// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import java.util.List;

/** The health of a node, for liveness and readiness probes. It is determined without contacting other nodes. */
public interface NodeHealth {
    /** Whether the node is running. A node that was closed or has failed must be restarted. */
    boolean isLive();

    /**
     * Whether a command submitted now is likely to succeed: see {@link PaxosNode#awaitReady}. The state machine must
     * also {@linkplain NodeAwareStateMachine#acceptsTraffic accept traffic}.
     */
    boolean isReady();

    /**
     * Returns the reasons why the node is not live or not ready. A ready node also reports problems here: a slow disk
     * or link, a damaged log, a state that differs from another member's, a voter that is unreachable or has lost its
     * vote, a mistake in the configured members, a stopped consumer, or a task that fails or hangs, such as a
     * snapshot.
     */
    List<String> reasons();

    /**
     * Returns the causes of the {@link #reasons}, such as {@code no_leader}, each once. Decide by these codes, because
     * the wording of a reason may change in any version. {@code docs/reference/health-codes.md} lists them.
     */
    List<String> codes();
}
