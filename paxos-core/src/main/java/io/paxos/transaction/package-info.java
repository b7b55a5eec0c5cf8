// SPDX-License-Identifier: Apache-2.0
/** Transactions over several groups. Begin with {@code ReplicatedGroups.transaction()}. */
@NullMarked
package io.paxos.transaction;

import org.jspecify.annotations.NullMarked;
