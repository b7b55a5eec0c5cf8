// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static io.paxos.examples.cli.BadFlagException.readFlags;

import io.paxos.HostBuilder;
import io.paxos.NodeBuilder;
import io.paxos.examples.cli.OptionRange;
import io.paxos.examples.cli.OptionTime;
import io.paxos.examples.cli.ProtocolOptions;
import io.paxos.internal.protocol.Timing;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code server} for commit time. */
public final class TimeOptions {

    private static final String ERROR_OPTION = "--clock-error-max";

    @Option(names = "--commit-time")
    private boolean isOn;

    @Option(names = ERROR_OPTION, paramLabel = "TIME")
    private @Nullable String errorMax;

    void validate(ProtocolOptions protocol) {
        readFlags(this::error).ifPresent(error -> {
            Timing timing = readFlags(() -> protocol.timing(Timing.DEFAULT));
            long microsMax = timing.electionTimeoutMinMillis() * 1_000 / 4;
            OptionRange.require(ERROR_OPTION + " in us", TimeUnit.MICROSECONDS.convert(error), 1, microsMax);
        });
    }

    private Optional<Duration> error() {
        return Optional.ofNullable(errorMax)
                .map(text -> Duration.of(OptionTime.parseMicros(ERROR_OPTION, text), ChronoUnit.MICROS));
    }

    public NodeBuilder applyTo(NodeBuilder node) {
        error().ifPresent(node::clockErrorMax);
        return node.commitTime(isOn);
    }

    public void applyTo(HostBuilder<?> host) {
        error().ifPresent(host::clockErrorMax);
        host.commitTime(isOn);
    }
}
