// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.state;

/** Where a node keeps its state. Selects the driver's {@link StatePolicy}. */
public enum StateKind {
    MEMORY,
    STORE
}
