// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.failure;

import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.base.FieldBuffer;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.Slots;
import io.paxos.message.MalformedFrameException;
import io.paxos.model.NodeId;
import io.paxos.model.SessionId;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * An entry of the log that changes or concerns the {@link Attendance}. It is the payload of a {@code NO_OP}.
 *
 * <pre>
 *   out     16 u8 | node u32
 *   in      17 u8 | node u32 | incarnation u64 | boot u64 | read slot u64
 *   passed  18 u8 | slot u64
 * </pre>
 */
public sealed interface AttendanceNotice {

    // Lower codes belong to FailureNotice.
    int OUT = 16;
    int IN = 17;
    int PASSED = 18;

    /** All directories of the node are out, from this slot on. */
    record Out(NodeId node) implements AttendanceNotice {}

    /**
     * The directory is in, from this slot on. Its process may also apply all earlier slots.
     *
     * @param readSlot how far the sender has read the log. Only the leader uses it, before it proposes the entry
     */
    record In(Attendance.Entrant entrant, long readSlot) implements AttendanceNotice {}

    /** A leader has applied the log up to the slot. So each skip of a call in that part precedes this entry. */
    record Passed(long slot) implements AttendanceNotice {}

    default Command toCommand() {
        return new Command(
                Command.Kind.NO_OP,
                SessionId.NONE,
                0,
                0,
                0,
                writeTo(FieldBuffer.empty()).toArray());
    }

    private FieldBuffer writeTo(FieldBuffer fields) {
        return switch (this) {
            case Out out -> fields.putByte(OUT).putNode(out.node);
            case In in -> in.entrant.writeTo(fields.putByte(IN)).putLong(in.readSlot);
            case Passed passed -> fields.putByte(PASSED).putLong(passed.slot);
        };
    }

    /** Returns null for any other command. */
    static @Nullable AttendanceNotice in(Command command) {
        if (command.kind() != Command.Kind.NO_OP || command.payload().length == 0 || command.payload()[0] < OUT) {
            return null;
        }
        try {
            return FieldBuffer.read(ByteBuffer.wrap(command.payload()), AttendanceNotice::read);
        } catch (MalformedFrameException otherPayload) {
            return null;
        }
    }

    private static AttendanceNotice read(FieldBuffer fields) {
        return switch ((int) AllowedRange.require("code", fields.getByte(), OUT, PASSED)) {
            case OUT -> new Out(fields.getNode());
            case IN -> new In(Attendance.Entrant.readFrom(fields), readSlotFrom(fields));
            default -> new Passed(readSlotFrom(fields));
        };
    }

    private static long readSlotFrom(FieldBuffer fields) {
        return AllowedRange.require("slot", fields.getLong(), 0, Slots.MAX);
    }
}
