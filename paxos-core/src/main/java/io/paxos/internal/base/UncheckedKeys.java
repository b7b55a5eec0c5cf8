// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base;

import io.paxos.model.HashSlotRange;

/**
 * A keyed state machine whose released versions took any keys in any group, like that of the key-value server. Its
 * groups keep doing so until their first split. That split is refused while it would delete a misplaced key.
 */
public interface UncheckedKeys {

    /** Returns whether the state has a key outside the range. Runs on the apply thread, between commands. */
    boolean holdsKeyOutside(HashSlotRange range);
}
