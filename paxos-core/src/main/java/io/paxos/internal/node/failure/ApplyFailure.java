// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.failure;

import io.paxos.internal.message.Skip;
import io.paxos.internal.model.Command;
import io.paxos.model.Position;
import java.util.List;
import java.util.Locale;

/**
 * The failure of a replica, as it stores it.
 *
 * @param checksum derived from the slot's value. An operator confirms the command with it
 * @param origin the command of the log that is the failed entry or carries it, without its payload
 * @param isNew whether it is certain that no earlier process of this member has applied the entry
 * @param isReported whether the log may hold this member's promise not to try the call again
 */
public record ApplyFailure(FailedCall call, int checksum, Command origin, boolean isNew, boolean isReported) {

    public Skip skip() {
        return call.skip();
    }

    public Position position() {
        return call.skip().position();
    }

    public long slot() {
        return position().slot();
    }

    /** Returns the checksum as an operator reads and types it. */
    public String checksumText() {
        return String.format(Locale.ROOT, "%08x", checksum);
    }

    /**
     * Returns whether this failure proves that no process of this member has made the call before. A check has the
     * position of its carrier, so entries at later positions of its slot can precede it.
     */
    public boolean provesNew(Skip call) {
        if (skip().check() > 0 && call.position().slot() == slot()) {
            return isNew && call.check() >= skip().check();
        }
        return isNew && call.position().compareTo(position()) >= 0;
    }

    /** Creates the description for applications, whose type belongs to a higher layer. */
    public interface Description<T> {
        T create(
                Position position,
                String checksum,
                List<byte[]> commands,
                String exception,
                boolean isPartOfTransaction);
    }

    public <T> T describeWith(Description<T> description) {
        return description.create(
                position(), checksumText(), call().commands(), skip().reason(), call().kind() == FailedCall.Kind.PART);
    }
}
