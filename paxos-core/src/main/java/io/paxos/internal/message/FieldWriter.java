// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.message;

import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipCodec;
import io.paxos.internal.model.Value;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Writes the fields of a message in big-endian order, followed by the bytes of its values. */
final class FieldWriter implements FieldSink {

    private final ByteBuffer out;
    private List<Value> values = List.of();

    /** @param out a big-endian buffer, positioned at the first field */
    FieldWriter(ByteBuffer out) {
        this.out = out;
    }

    @Override
    public FieldSink putByte(int value) {
        out.put((byte) value);
        return this;
    }

    @Override
    public FieldSink putInt(int value) {
        out.putInt(value);
        return this;
    }

    @Override
    public FieldSink putLong(long value) {
        out.putLong(value);
        return this;
    }

    @Override
    public FieldSink putFounding(Founding founding) {
        MembershipCodec.encode(founding, out);
        return this;
    }

    @Override
    public FieldSink putMembership(Membership membership) {
        MembershipCodec.encode(membership, out);
        return this;
    }

    @Override
    public FieldSink putCommand(Command command) {
        Batch.encode(command, out);
        return this;
    }

    @Override
    public FieldSink putValue(Value value) {
        out.putInt(value.length()).putInt(value.checksum());
        if (values.isEmpty()) {
            values = new ArrayList<>(1); // most messages carry at most one value
        }
        values.add(value);
        return this;
    }

    /** Writes the bytes of all values. Call it once, after the last field. */
    void endWithValues() {
        for (int i = 0; i < values.size(); i++) {
            out.put(values.get(i).bytes());
        }
    }
}
