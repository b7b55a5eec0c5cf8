// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.node;

import io.paxos.StateMachine;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.session.SessionReceiver;
import io.paxos.internal.session.SessionResult;
import io.paxos.internal.simulation.world.VirtualTimeScheduler;
import io.paxos.model.NodeId;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;

/**
 * The release (software version) of the state machine that one simulated process runs.
 *
 * <p>In a quarter of the runs, each process picks one of three releases at random. Restarts then act as upgrades and
 * rollbacks. The releases have the same state, but different results and digests (state hashes). A release appends its
 * number to each result, as one byte. The process removes that byte before a client sees the result, so the
 * linearizability check is not affected.
 *
 * @param number the release, or 0 if all processes run the state machine unchanged
 */
record SimulatedRelease(int number) {

    private static final int MIXED_RUNS_ONE_IN = 4;
    private static final int RELEASES = 3;

    static SimulatedRelease draw(VirtualTimeScheduler scheduler, NodeId node, long boot) {
        if (scheduler.independentRandom("mixed releases").nextInt(MIXED_RUNS_ONE_IN) != 0) {
            return new SimulatedRelease(0);
        }
        return new SimulatedRelease(1
                + scheduler
                        .independentRandom("release of " + node + " at boot " + boot)
                        .nextInt(RELEASES));
    }

    int releaseOf(StateMachine machine) {
        return number == 0 ? machine.release() : number;
    }

    OptionalLong digestOf(StateMachine machine) {
        OptionalLong digest = machine.digest();
        return digest.isPresent() ? OptionalLong.of(digest.getAsLong() + number) : digest;
    }

    /** Appends the release number to a result, unless that number is 0. */
    byte[] mark(byte[] result) {
        if (number == 0) {
            return result;
        }
        byte[] marked = Arrays.copyOf(result, result.length + 1);
        marked[result.length] = (byte) number;
        return marked;
    }

    /**
     * Removes the appended release number. An empty result has none, because it comes from the library, for example
     * when a session opens.
     */
    private byte[] unmark(byte[] result) {
        return number == 0 || result.length == 0 ? result : Arrays.copyOf(result, result.length - 1);
    }

    CommandOutcome unmark(CommandOutcome outcome) {
        return outcome instanceof CommandOutcome.Applied applied
                ? new CommandOutcome.Applied(unmark(applied.result()), applied.position())
                : outcome;
    }

    private List<SessionResult> unmark(List<SessionResult> results) {
        return results.stream()
                .map(each -> each.status().isRefusal() || each.sequence() == 1
                        ? each
                        : new SessionResult(each.sequence(), each.status(), each.position(), unmark(each.result())))
                .toList();
    }

    /** Removes the appended release number from results, and passes them to a client. */
    record UnmarkingReceiver(SimulatedRelease release, SessionReceiver client) implements SessionReceiver {
        @Override
        public void attached(long nextSequence, List<SessionResult> cached) {
            client.attached(nextSequence, release.unmark(cached));
        }

        @Override
        public void results(List<SessionResult> results) {
            client.results(release.unmark(results));
        }

        @Override
        public void gap(long nextSequence) {
            client.gap(nextSequence);
        }

        @Override
        public void refused(long firstSequence, SessionReceiver.Refusal reason) {
            client.refused(firstSequence, reason);
        }

        @Override
        public void ended(String reason) {
            client.ended(reason);
        }
    }
}
