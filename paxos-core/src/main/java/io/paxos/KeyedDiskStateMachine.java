// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import java.nio.file.Path;

/** A store whose group can be split. Its {@link #retain} writes into the open transaction. */
public interface KeyedDiskStateMachine extends DiskStateMachine, KeyedStateMachine {

    /**
     * Copies the state and the metadata of exactly the last commit, for the new group of a split. The node calls this
     * on the apply thread right after {@link #commit}, possibly during a {@link #flush} or a {@link #checkpoint}.
     *
     * <p>The whole group waits meanwhile. So use hard links for files that never change, and verify nothing. The host
     * forces the files afterwards.
     *
     * @param emptyDirectory as for {@link #checkpoint}
     * @throws Exception to cancel the split; the store must stay usable
     */
    void fork(Path emptyDirectory) throws Exception;
}
