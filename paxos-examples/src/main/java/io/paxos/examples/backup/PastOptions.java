// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.backup;

import static io.paxos.examples.cli.BadFlagException.checkFlag;

import io.paxos.PastState;
import io.paxos.examples.cli.BadFlagException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options {@code --from}, {@code --until} and {@code --until-slot}, which select a {@link PastState}. A mixin. */
public final class PastOptions {
    @Option(
            names = "--from",
            paramLabel = "FILE|DIR",
            description = "A backup, or the directory of a node. It is only read. Repeat the option to add sources.")
    private List<Path> sources = new ArrayList<>();

    @Option(
            names = "--until",
            paramLabel = "TIME",
            description = "Stop before this time, such as 2027-01-05T12:33:00Z. It needs a zone or an offset.")
    private @Nullable String time;

    @Option(names = "--until-slot", paramLabel = "SLOT", description = "Stop before this slot.")
    private @Nullable Long slot;

    /** Returns the values of {@code --from}. The list can be empty. */
    public List<Path> sources() {
        return List.copyOf(sources);
    }

    /** Returns whether {@code --until} or {@code --until-slot} is set. */
    public boolean hasTarget() {
        return time != null || slot != null;
    }

    /**
     * Reads the sources, and selects the state before the target. Without a target, selects the latest state.
     *
     * @throws BadFlagException if {@code --from} is missing, or the target is invalid
     * @throws IOException if a source is unusable, or the sources do not reach the target
     */
    public PastState select() throws IOException {
        checkFlag(!sources.isEmpty(), "--from is missing; name a backup, or the directory of a node");
        checkFlag(time == null || slot == null, "--until and --until-slot exclude each other; omit one");
        checkFlag(slot == null || slot >= 1, "--until-slot: " + slot + " is below the first slot, 1");
        Instant until = time == null ? null : parseTime("--until", time);
        PastState latest = PastState.of(sources.toArray(Path[]::new));
        if (until != null) {
            return latest.before(until);
        }
        return slot == null ? latest : latest.beforeSlot(slot);
    }

    /**
     * Parses the value of an option as a time with a zone.
     *
     * @throws BadFlagException if it has no date or no zone
     */
    public static Instant parseTime(String option, String text) {
        try {
            return OffsetDateTime.parse(text).toInstant();
        } catch (DateTimeParseException malformed) {
            throw new BadFlagException(option + ": '" + text + "' is not a time with a date and a zone; write"
                    + " 2027-01-05T12:33:00Z for UTC, or 2027-01-05T13:33:00+01:00");
        }
    }
}
