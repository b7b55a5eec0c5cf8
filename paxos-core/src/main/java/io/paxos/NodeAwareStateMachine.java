// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import java.time.Duration;
import java.util.List;

/**
 * A state machine that also works through its node, for example to submit commands of its own. It runs on one log: a
 * {@link PaxosHost} refuses it. A state machine that wraps such a one must pass these calls on.
 *
 * <p>These methods are not replicated, so they must not change the state.
 */
public interface NodeAwareStateMachine extends StateMachine {
    /**
     * Runs once, before {@link NodeBuilder#start} returns. The node may already be applying commands, and may not be
     * ready yet. If this method throws, the node is closed, and the start fails with that exception.
     */
    void onStart(PaxosNode node);

    /** Runs once after {@link #onStart} has returned, when the node is closed or has failed. It must not block. */
    void onEnd(NodeEnd end);

    /**
     * Returns the default of {@link NodeBuilder#logRetainedAge}, which gives a {@link PastState} its reach. The builder
     * calls this method before the start.
     */
    default Duration logRetainedAge() {
        return Duration.ZERO;
    }

    /**
     * Returns the reasons that {@link PaxosNode#health} adds, with the code {@code task}. They do not affect readiness.
     * Any thread may call this method, and it must not block. The health is public, so omit the application's data.
     */
    default List<String> problems() {
        return List.of();
    }

    /**
     * Returns false if this node must get no requests of the application. The node then fails {@link PaxosNode#isReady}
     * and its probes, so a rolling deployment stops. It still votes, leads and serves calls, and
     * {@link PaxosNode#awaitReady} still returns. Give the reason in {@link #problems}. Any thread may call this
     * method, and it must not block. An exception counts as false.
     */
    default boolean acceptsTraffic() {
        return true;
    }
}
