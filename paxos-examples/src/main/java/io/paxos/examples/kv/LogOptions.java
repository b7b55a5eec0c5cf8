// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static io.paxos.examples.cli.BadFlagException.checkFlag;
import static io.paxos.examples.cli.BadFlagException.validateFlags;
import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.NodeBuilder;
import io.paxos.examples.cli.OptionRange;
import io.paxos.examples.cli.OptionTime;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code server} for readers of the log. */
final class LogOptions {

    private static final long BYTES_LIMIT = 1L << 50;
    private static final Duration AGE_LIMIT = Duration.ofDays(36_500);

    @Option(names = "--log-reads")
    private boolean allowsReads;

    @Option(names = "--log-retained-bytes", paramLabel = "BYTES")
    private @Nullable Long retainedBytes;

    @Option(names = "--log-retained-age", paramLabel = "TIME", defaultValue = "0s")
    private String retainedAge = "0s";

    @Option(names = "--log-retained-bytes-max", paramLabel = "BYTES")
    private @Nullable Long retainedBytesMax;

    /** Checks the ranges, and that readers have a port. */
    void validate(boolean hasClientPort) {
        checkFlag(!allowsReads || hasClientPort, "--log-reads: readers connect to --client-port; set it too");
        long bytesMin = retainedBytes == null ? 0 : retainedBytes;
        OptionRange.require("--log-retained-bytes", bytesMin, 0, BYTES_LIMIT);
        OptionRange.requireIfSet("--log-retained-bytes-max", retainedBytesMax, bytesMin, BYTES_LIMIT);
        validateFlags(this::parseAge);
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
