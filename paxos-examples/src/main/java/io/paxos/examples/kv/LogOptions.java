// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static io.paxos.examples.cli.UsageErrors.checkUsage;
import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.NodeBuilder;
import io.paxos.examples.cli.OptionRange;
import io.paxos.examples.cli.OptionTime;
import io.paxos.examples.cli.UsageErrors;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** The options of {@code server} for readers of the log. */
final class LogOptions {

    private static final long BYTES_LIMIT = 1L << 50;
    private static final Duration AGE_LIMIT = Duration.ofDays(36_500);

    @Option(
            names = "--log-reads",
            description = "Let clients of --client-port read the log and set holds, as 'paxos-kv log' does. The log"
                    + " reveals the commands of all clients.")
    private boolean allowsReads;

    @Option(
            names = "--log-retained-bytes",
            paramLabel = "BYTES",
            description = "Minimum bytes of log kept for readers and lagging members (default: 0; with --store"
                    + " disk, 1 GiB or an eighth of the volume for all groups). It gives way on a nearly full volume.")
    private @Nullable Long retainedBytes;

    @Option(
            names = "--log-retained-age",
            paramLabel = "TIME",
            defaultValue = "0s",
            description = "Minimum time for which entries are kept for readers, such as 30m, 12h or 7d"
                    + " (default: ${DEFAULT-VALUE}).")
    private String retainedAge = "0s";

    @Option(
            names = "--log-retained-bytes-max",
            paramLabel = "BYTES",
            description = "Maximum bytes of log kept for --log-retained-age and for holds (default: 4 GiB or a"
                    + " quarter of the volume for all groups, but at least --log-retained-bytes).")
    private @Nullable Long retainedBytesMax;

    /** Checks the ranges, and that readers have a port. */
    void validate(CommandLine command, boolean hasClientPort) {
        checkUsage(command, !allowsReads || hasClientPort, "--log-reads: readers connect to --client-port; set it too");
        long bytesMin = retainedBytes == null ? 0 : retainedBytes;
        OptionRange.require(command, "--log-retained-bytes", bytesMin, 0, BYTES_LIMIT);
        if (retainedBytesMax != null) {
            OptionRange.require(command, "--log-retained-bytes-max", retainedBytesMax, bytesMin, BYTES_LIMIT);
        }
        UsageErrors.check(command, this::parseAge);
    }

    boolean allowsReads() {
        return allowsReads;
    }

    /** Sets the retention of a node, and returns its builder. */
    NodeBuilder applyTo(NodeBuilder builder) {
        if (retainedBytes != null) {
            builder.logRetainedBytes(retainedBytes);
        }
        builder.logRetainedAge(parseAge());
        return retainedBytesMax == null ? builder : builder.logRetainedBytesMax(retainedBytesMax);
    }

    private Duration parseAge() {
        Duration age = Duration.ofMillis(OptionTime.parseMillis("--log-retained-age", retainedAge));
        checkArgument(
                age.compareTo(AGE_LIMIT) <= 0,
                "--log-retained-age: " + retainedAge + " is outside the allowed range 0s.." + AGE_LIMIT.toDays() + "d");
        return age;
    }
}
