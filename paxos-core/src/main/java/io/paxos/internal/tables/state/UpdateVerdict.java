// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.state;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.internal.base.AllowedRange;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * What {@code apply} has decided for one update. The result of a batch lists the verdicts in order. It is empty if the
 * batch was refused as a whole.
 *
 * @param item for {@link Kind#LOST}, the {@linkplain UpdateRecord#keyAt item} that has caused the loss; otherwise 0
 */
public record UpdateVerdict(Kind kind, int item) {
    /** The order is part of the format. Only {@link #COMMITTED} has an effect. */
    public enum Kind {
        COMMITTED,
        /** A read no longer holds, or another node has its turn. */
        LOST,
        /** The update would exceed the quota. */
        FULL,
        /** The update would exceed the part of the quota for requests. */
        REQUESTS_FULL
    }

    static final UpdateVerdict COMMITTED = new UpdateVerdict(Kind.COMMITTED, 0);

    private static final List<Kind> KINDS = List.of(Kind.values());

    static UpdateVerdict lostAt(int item) {
        return new UpdateVerdict(Kind.LOST, item);
    }

    boolean isCommitted() {
        return kind == Kind.COMMITTED;
    }

    static byte[] encode(List<UpdateVerdict> verdicts) {
        ByteBuffer out = ByteBuffer.allocate(verdicts.size() * (1 + Short.BYTES));
        for (UpdateVerdict verdict : verdicts) {
            out.put((byte) KINDS.indexOf(verdict.kind));
            if (verdict.kind == Kind.LOST) {
                out.putShort((short) verdict.item);
            }
        }
        return Arrays.copyOf(out.array(), out.position());
    }

    /**
     * Decodes the result of a batch.
     *
     * @throws IllegalArgumentException if the result is malformed
     */
    public static List<UpdateVerdict> decode(byte[] result) {
        List<UpdateVerdict> verdicts = new ArrayList<>(result.length);
        ByteBuffer in = ByteBuffer.wrap(result);
        while (in.hasRemaining()) {
            Kind kind = KINDS.get((int) AllowedRange.require("verdict", in.get(), 0, KINDS.size() - 1));
            checkArgument(kind != Kind.LOST || in.remaining() >= Short.BYTES, "the last verdict ends too early");
            verdicts.add(new UpdateVerdict(kind, kind == Kind.LOST ? Short.toUnsignedInt(in.getShort()) : 0));
        }
        return verdicts;
    }
}
