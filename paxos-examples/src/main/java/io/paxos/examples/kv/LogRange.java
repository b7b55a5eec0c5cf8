// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.paxos.LogReader;
import io.paxos.model.Position;
import io.paxos.model.Slots;
import picocli.CommandLine.Option;

/** The options that select the entries of {@code log tail} and {@code log copy}. */
final class LogRange {

    private static final Position NEVER = new Position(Slots.MAX, 0);

    @Option(
            names = "--from",
            paramLabel = "POSITION",
            converter = LogStart.StartConverter.class,
            description = "The start: a position such as 42:0, first or end (default: first).")
    private LogStart from = reader -> reader.first().join();

    @Option(
            names = {"-f", "--follow"},
            description = "Wait for new entries until interrupted, and retry while the cluster is unavailable.")
    private boolean follows;

    boolean follows() {
        return follows;
    }

    /** Returns the position of the first read. */
    Position start(LogReader reader) {
        return from.resolve(reader);
    }

    /** Returns the position at which reading stops. With {@code --follow}, the log never reaches it. */
    Position end(LogReader reader) {
        return follows ? NEVER : reader.end().join();
    }
}
