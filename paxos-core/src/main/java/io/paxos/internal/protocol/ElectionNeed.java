// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

/** What a replica needs from the limit on its host's elections. */
public enum ElectionNeed {
    NONE,
    /** A canvass is due, and a quorum of the voters seems to run. */
    WAITING,
    /** A canvass is due, but will probably fail. */
    WAITING_WITHOUT_QUORUM,
    /** The replica canvasses, collects promises or recovers. */
    RUNNING
}
