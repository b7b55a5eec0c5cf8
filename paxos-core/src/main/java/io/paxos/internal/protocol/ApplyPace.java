// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

/** How well a node's state machine follows its log. */
public enum ApplyPace {
    CURRENT,
    /** No leader chooses this node as its successor. */
    BEHIND,
    /** In addition, this node transfers leadership to a node that is current. */
    FAR_BEHIND
}
