// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.paxos.HostBuilder;
import io.paxos.NodeBuilder;
import io.paxos.PaxosHost;
import io.paxos.PaxosNode;
import io.paxos.StateMachine;
import io.paxos.model.NodeId;
import io.paxos.transport.InProcessNetwork;
import io.paxos.typed.Codec;
import io.paxos.typed.Codecs;
import io.paxos.typed.Transition;
import io.paxos.typed.ValueMachine;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The application of {@code 673c4123-totals.zip}. A command adds its amount, and returns the total. An amount of 100 or
 * more needs release 2. The behaviour must never change.
 */
final class Totals {
    static final Codecs<Long, Long, Long, Long> CODECS = Codecs.of(Codec.LONG, Codec.LONG);
    static final Duration TIMEOUT = Duration.ofMinutes(1);
    static final String[] MEMBERS = {"n1", "n2", "n3"};
    static final int GROUPS = 32;

    /** Throws in the build that has written the archive. A corrected build adds it. */
    static final long FORMER_BUG = 1_000_000;

    /** Throws in every build. */
    static final long BUG = -1;

    /** Adds nothing, and returns the agreed time in milliseconds. */
    static final long TIME = 0;

    private Totals() {}

    static StateMachine newMachine(boolean isCorrected) {
        return ValueMachine.<Long, Long, Long, Long, Long>of(CODECS, 0L, Codec.LONG, (total, amount, entry) -> {
                    if (amount == BUG || (amount == FORMER_BUG && !isCorrected)) {
                        throw new ArithmeticException("the bug at " + amount);
                    }
                    return new Transition<>(total + amount, amount == TIME ? entry.agreedTimeMillis() : total + amount);
                })
                .withQueries((total, query) -> total)
                .withRelease(2, amount -> amount >= 100 ? 2 : 1);
    }

    /** Lacks the state machine. */
    static NodeBuilder node(String name, Path parent, InProcessNetwork network) {
        return PaxosNode.builder()
                .cluster("totals")
                .node(name)
                .voters(MEMBERS)
                .directory(parent.resolve(name))
                .submitTimeout(TIMEOUT)
                .transport(network.transport(NodeId.parse(name)));
    }

    static HostBuilder<StateMachine> host(String name, Path parent, InProcessNetwork network) {
        return PaxosHost.<StateMachine>builder(group -> newMachine(true))
                .cluster("totals")
                .node(name)
                .hosts(MEMBERS)
                .groups(GROUPS)
                .leaderWait(Duration.ofSeconds(1))
                .directory(parent.resolve(name))
                .eachReplica(replica -> replica.submitTimeout(TIMEOUT))
                .transport(network.transport(NodeId.parse(name)));
    }
}
