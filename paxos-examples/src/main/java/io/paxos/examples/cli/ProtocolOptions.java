// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.cli;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.NodeBuilder;
import io.paxos.internal.protocol.Timing;
import io.paxos.model.QuorumSystem;
import io.paxos.transport.netty.internal.operator.MemberRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The options for quorums and timing, as a picocli mixin. The methods throw an {@link IllegalArgumentException} for a
 * value that cannot work. Its message names the option and the rule.
 */
public final class ProtocolOptions {

    private static final long MILLIS_MAX = 3_600_000;

    @Option(names = "--quorums", paramLabel = "Q1,Q2", descriptionKey = "protocol.quorums")
    private @Nullable String quorums;

    @Option(names = "--heartbeat", paramLabel = "TIME")
    private @Nullable String heartbeat;

    @Option(names = "--election-timeout", paramLabel = "MIN[,MAX]")
    private @Nullable String electionTimeout;

    /** Returns whether {@code --quorums} was given. */
    public boolean hasQuorums() {
        return quorums != null;
    }

    /** Returns whether {@code --heartbeat} or {@code --election-timeout} was given. */
    public boolean hasTiming() {
        return heartbeat != null || electionTimeout != null;
    }

    /** Checks all options for a cluster with this number of voters. */
    public void validate(int voters) {
        quorums(voters);
        timing(Timing.DEFAULT);
    }

    /** Checks the options of a joining node, which need not know the number of voters. */
    public void validateForJoin() {
        checkedQuorums(system -> {});
        timing(Timing.DEFAULT);
    }

    /** Returns the quorums for this number of voters. */
    public QuorumSystem quorums(int voters) {
        return checkedQuorums(system -> system.requireFits(voters));
    }

    private QuorumSystem checkedQuorums(Consumer<QuorumSystem> check) {
        try {
            QuorumSystem system = quorums == null ? new QuorumSystem.Majority() : MemberRequest.quorumsOf(quorums);
            check.accept(system);
            return system;
        } catch (IllegalArgumentException invalid) {
            throw new IllegalArgumentException("--quorums: " + invalid.getMessage(), invalid);
        }
    }

    /** Returns whether the cluster can still elect a leader and choose values while one voter is down. */
    public boolean survivesOneFailure(int voters) {
        return hasBothQuorums(quorums(voters), voters - 1, voters);
    }

    /** Returns whether the available voters can elect a leader and choose values. */
    private static boolean hasBothQuorums(QuorumSystem system, long available, int voters) {
        return system instanceof QuorumSystem.FlexibleSizes sizes
                ? available >= Math.max(sizes.phase1(), sizes.phase2())
                : available > voters / 2;
    }

    /**
     * Returns the defaults, overridden by the options that were given. With {@code --heartbeat}, the retransmission
     * timeout is at least two heartbeat intervals.
     */
    public Timing timing(Timing defaults) {
        long interval = heartbeat == null ? defaults.heartbeatMillis() : parseMillis("--heartbeat", heartbeat);
        long min = defaults.electionTimeoutMinMillis();
        long max = defaults.electionTimeoutMaxMillis();
        if (electionTimeout != null) {
            String[] bounds = electionTimeout.split(",", 2);
            min = parseMillis("--election-timeout", bounds[0]);
            max = bounds.length == 2
                    ? parseMillis("--election-timeout", bounds[1])
                    : Math.min(MILLIS_MAX, min + min / 2);
        }
        if (min < 3 * interval) {
            throw new IllegalArgumentException((electionTimeout == null ? "--heartbeat" : "--election-timeout")
                    + ": the election timeout of " + min + "ms must be at least three heartbeats of " + interval
                    + "ms; raise --election-timeout or lower --heartbeat");
        }
        checkArgument(
                max > min, "--election-timeout: the maximum of " + max + "ms must exceed the minimum of " + min + "ms");
        long retransmit = Math.max(defaults.retransmitMillis(), heartbeat == null ? 0 : 2 * interval);
        return new Timing(interval, min, max, retransmit, defaults.noticeMillis());
    }

    /** Returns the upper bound of the election timeout that {@link #applyTo} sets. */
    public Duration electionTimeoutMax() {
        return Duration.ofMillis(timing(Timing.DEFAULT).electionTimeoutMaxMillis());
    }

    /** Sets the quorums and the timing of a node, and returns its builder. */
    public NodeBuilder applyTo(NodeBuilder builder) {
        Timing timing = timing(Timing.DEFAULT);
        return builder.quorums(checkedQuorums(system -> {}))
                .heartbeat(Duration.ofMillis(timing.heartbeatMillis()))
                .electionTimeout(Duration.ofMillis(timing.electionTimeoutMinMillis()), electionTimeoutMax())
                .retransmit(Duration.ofMillis(timing.retransmitMillis()));
    }

    /** Returns the given options as arguments for another command line. */
    public List<String> arguments() {
        List<String> arguments = new ArrayList<>();
        if (quorums != null) {
            arguments.addAll(List.of("--quorums", quorums));
        }
        if (heartbeat != null) {
            arguments.addAll(List.of("--heartbeat", heartbeat));
        }
        if (electionTimeout != null) {
            arguments.addAll(List.of("--election-timeout", electionTimeout));
        }
        return arguments;
    }

    private static long parseMillis(String option, String text) {
        long millis = OptionTime.parseMillis(option, text);
        checkArgument(
                millis >= 1 && millis <= MILLIS_MAX, option + ": " + text + " is outside the allowed range 1ms..1h");
        return millis;
    }
}
