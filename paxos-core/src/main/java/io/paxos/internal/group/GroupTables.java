// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.group;

import io.paxos.internal.base.GroupRange;
import io.paxos.internal.base.GroupSections;
import io.paxos.internal.group.exchange.ExchangeLimits;
import io.paxos.internal.group.exchange.ExchangeTables;
import io.paxos.internal.model.CorruptValueException;
import io.paxos.message.MalformedFrameException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** The tables that a group derives from its log, and their {@link GroupSections}. Used only by the applying thread. */
final class GroupTables {
    /** Null until the group takes part in a split. */
    @Nullable
    GroupRange range;

    /** Null until the group sends or gets a message or a transaction. */
    @Nullable
    ExchangeTables exchange;

    /** Replaces both tables with the sections at the buffer's position. */
    void read(ByteBuffer sections, ExchangeLimits limits) throws IOException {
        try {
            range = GroupRange.readSection(sections);
            exchange = ExchangeTables.readSection(sections, limits);
        } catch (CorruptValueException | MalformedFrameException malformed) {
            throw new IOException(malformed.getMessage(), malformed);
        }
    }

    byte[] encode() {
        return encode(range, exchange);
    }

    /** Encodes the tables with which the child of a split begins. */
    byte[] encodeForChild(GroupRange ofChild) {
        return encode(ofChild, exchange == null ? null : exchange.forChild());
    }

    private static byte[] encode(@Nullable GroupRange range, @Nullable ExchangeTables exchange) {
        var out = new ByteArrayOutputStream();
        if (range != null) {
            out.writeBytes(range.encodeSection());
        }
        if (exchange != null) {
            out.writeBytes(exchange.encodeSection());
        }
        return out.toByteArray();
    }

    void setRange(long slot, GroupRange next) {
        if (exchange != null) {
            exchange.onRangeChanged(slot, range, next);
        }
        range = next;
    }
}
