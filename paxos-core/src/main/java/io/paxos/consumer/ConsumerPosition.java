// SPDX-License-Identifier: Apache-2.0
package io.paxos.consumer;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.model.FoundingId;
import io.paxos.model.Position;
import java.util.Objects;

/**
 * The place at which a {@link LogConsumer} continues in one log. Store its {@link #toString()}, which has at most 64
 * ASCII characters, and {@link #parse} it later. The text format never changes.
 *
 * <p>A consumer's own positions have a very high index, such as {@code 41:1075236481}. That means "after all entries
 * of slot 41", and is equivalent to {@code 42:0}. The index holds a checksum, with which the consumer detects a rewound
 * log. So store it unchanged.
 *
 * @param log the {@linkplain io.paxos.LogReader#logId id of the log}. Each group has its own
 * @param next the position of the next read. All earlier entries are consumed
 */
public record ConsumerPosition(FoundingId log, Position next) {

    public ConsumerPosition {
        Objects.requireNonNull(next, "next");
        checkArgument(!log.isNone(), "consumer position: the id of the log is zero; use LogReader.logId()");
    }

    /**
     * Parses the format of {@link #toString()}, such as {@code 42:0@6f1c0d52a9e84b7793d0c1e5b2a47f08}.
     *
     * @throws IllegalArgumentException if the text has another format
     */
    public static ConsumerPosition parse(String text) {
        int separator = text.indexOf('@');
        checkArgument(separator >= 0, "consumer position: \"" + text + "\" is not SLOT:INDEX@LOG");
        return new ConsumerPosition(
                FoundingId.parse(text.substring(separator + 1)), Position.parse(text.substring(0, separator)));
    }

    @Override
    public String toString() {
        return next + "@" + log;
    }
}
