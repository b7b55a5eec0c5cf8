// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.property;

import io.paxos.internal.simulation.trace.TraceEvent;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Checks that no queue, window or message exceeds its configured limit. */
public final class Bounds implements Property {

    private TraceEvent.@Nullable Bounds bounds;

    /** Creates the property for one run. */
    public Bounds() {}

    @Override
    public Set<TraceEvent.Kind> watches() {
        return EnumSet.of(TraceEvent.Kind.RUN_BEGAN, TraceEvent.Kind.MEASURED, TraceEvent.Kind.MESSAGE_SENT);
    }

    @Override
    public @Nullable String observe(TraceEvent event) {
        if (event instanceof TraceEvent.RunBegan began) {
            bounds = began.bounds();
            return null;
        }
        TraceEvent.Bounds limits = bounds;
        if (limits == null) {
            return null;
        }
        if (event instanceof TraceEvent.MessageSent sent) {
            return sent.bytes() > limits.frameBytesMax()
                    ? sent.from() + " sends a frame of " + sent.bytes() + " bytes; the limit is "
                            + limits.frameBytesMax()
                    : null;
        }
        if (event instanceof TraceEvent.Measured measured) {
            boolean isWithinLimits = measured.inFlightSlots() <= limits.inFlightSlotsMax()
                    && measured.pendingBytes() <= limits.pendingBytesMax()
                    && measured.submittedCommands() <= limits.submittedCommandsMax()
                    && measured.submittedBytes() <= limits.submittedBytesMax()
                    && measured.snapshotBytes() <= limits.snapshotBytesMax()
                    && measured.inboxBytes() <= Math.max(limits.inboxBytesMax(), limits.frameBytesMax());
            return isWithinLimits ? null : measured + " exceeds " + limits;
        }
        return null;
    }
}
