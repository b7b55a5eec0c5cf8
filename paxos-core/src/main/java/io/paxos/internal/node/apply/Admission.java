// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import io.paxos.internal.base.GroupRange;
import io.paxos.internal.model.Decline;

/** Why an ordinary command does not run, although it is next in its session. */
public sealed interface Admission {
    /** The log does not serve the command's keys. It refuses this command and all later ones of the session. */
    record Fenced(GroupRange range) implements Admission {}

    /** The command ends without effect. */
    record Declined(Decline cause) implements Admission {}

    /** The command is deferred if it permits that. Otherwise its whole session waits for its release. */
    non-sealed interface Waits extends Admission {
        /** The applying thread asks this after each batch of slots. */
        boolean isReleased();
    }
}
