// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.wire;

import io.paxos.ReadLevel;
import io.paxos.message.MalformedFrameException;
import java.nio.ByteBuffer;
import java.time.Duration;

/**
 * Encodes a {@link ReadLevel} as a one-byte code and an eight-byte bound. The bound is the minimum slot (log index),
 * the maximum age in milliseconds, the commit time in microseconds, or 0. The codes never change.
 */
final class ReadLevelCodec {

    private static final byte LINEARIZABLE = 1;
    private static final byte LEASED = 2;
    private static final byte AT_LEAST = 3;
    private static final byte LOCAL = 4;
    private static final byte NOT_OLDER_THAN = 5;
    private static final byte AT = 6;
    private static final byte LINEARIZABLE_AT = 7;
    private static final byte PAUSING_AT = 8;

    private ReadLevelCodec() {}

    static void write(ReadLevel level, ByteBuffer out) {
        if (level.timeMicros() > 0) {
            boolean isCurrent = level.kind() == ReadLevel.Kind.LINEARIZABLE;
            out.put(level.pausesLocks() ? PAUSING_AT : isCurrent ? LINEARIZABLE_AT : AT)
                    .putLong(level.timeMicros());
            return;
        }
        byte code = switch (level.kind()) {
            case LINEARIZABLE -> level.ageMillisMax() > 0 ? NOT_OLDER_THAN : LINEARIZABLE;
            case LEASED -> LEASED;
            case AT_LEAST -> AT_LEAST;
            case LOCAL -> LOCAL;
        };
        out.put(code).putLong(code == NOT_OLDER_THAN ? level.ageMillisMax() : level.slot());
    }

    static ReadLevel read(ByteBuffer in) {
        byte code = in.get();
        long bound = in.getLong();
        if (code == NOT_OLDER_THAN && bound < 1) {
            throw new MalformedFrameException("read age: " + bound + " ms must be above zero");
        }
        if (code >= AT && code <= PAUSING_AT && bound < 1) {
            throw new MalformedFrameException("read time: " + bound + " must be above zero");
        }
        return switch (code) {
            case LINEARIZABLE -> new ReadLevel(ReadLevel.Kind.LINEARIZABLE, bound);
            case LEASED -> new ReadLevel(ReadLevel.Kind.LEASED, bound);
            case AT_LEAST -> new ReadLevel(ReadLevel.Kind.AT_LEAST, bound);
            case LOCAL -> new ReadLevel(ReadLevel.Kind.LOCAL, bound);
            case NOT_OLDER_THAN -> ReadLevel.notOlderThan(Duration.ofMillis(bound));
            case AT -> new ReadLevel(ReadLevel.Kind.AT_LEAST, 0, 0, bound, false);
            case LINEARIZABLE_AT, PAUSING_AT ->
                new ReadLevel(ReadLevel.Kind.LINEARIZABLE, 0, 0, bound, code == PAUSING_AT);
            default ->
                throw new MalformedFrameException("read level: code " + code + " is outside the allowed range 1..8");
        };
    }
}
