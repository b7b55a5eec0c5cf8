// SPDX-License-Identifier: Apache-2.0
package io.paxos;

/**
 * A group has refused a command or a read, because a split has paused one of its keys, or given it to another group.
 * The logs of {@link ReplicatedGroups#forKey} follow a split by themselves.
 */
public final class KeyMovedException extends PaxosException {

    private static final long serialVersionUID = 1L;

    private final boolean isSplitInProgress;

    /** @param isSplitInProgress see {@link #isTransient} */
    public KeyMovedException(String message, boolean isSplitInProgress) {
        super(message);
        this.isSplitInProgress = isSplitInProgress;
    }

    /** Returns false, because the request had no effect. */
    @Override
    public boolean mayHaveBeenApplied() {
        return false;
    }

    /** Returns true while the split is in progress. Afterwards, this group refuses the request permanently. */
    @Override
    public boolean isTransient() {
        return isSplitInProgress;
    }
}
