// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.relay;

import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.base.FieldBuffer;
import io.paxos.internal.node.apply.ReadTask;
import java.util.List;

/** The content of a {@code ReadLevel} in a {@link ReplicaCall}. */
public record CallLevel(ReadTask.Kind kind, long slot, long ageMillisMax, long timeMicros, boolean pausesLocks) {

    static final CallLevel LINEARIZABLE = new CallLevel(ReadTask.Kind.LINEARIZABLE, 0, 0, 0, false);

    /** The codes of the kinds, by their place in this list. */
    private static final List<ReadTask.Kind> KINDS =
            List.of(ReadTask.Kind.LINEARIZABLE, ReadTask.Kind.LEASED, ReadTask.Kind.AT_LEAST, ReadTask.Kind.LOCAL);

    public static CallLevel read(FieldBuffer in) {
        ReadTask.Kind kind = KINDS.get((int) AllowedRange.require("code", in.getByte(), 0, KINDS.size() - 1));
        return new CallLevel(kind, in.getLong(), in.getLong(), in.getLong(), in.getBoolean());
    }

    FieldBuffer write(FieldBuffer out) {
        out.putByte(KINDS.indexOf(kind)).putLong(slot).putLong(ageMillisMax);
        return out.putLong(timeMicros).putBoolean(pausesLocks);
    }
}
