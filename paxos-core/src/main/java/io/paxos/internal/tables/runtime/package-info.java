// SPDX-License-Identifier: Apache-2.0
/**
 * The threads and the clock of tables on one node. Calls come in, and commands go out through the node's public API. No
 * code of the application runs under a lock of this package.
 */
@NullMarked
package io.paxos.internal.tables.runtime;

import org.jspecify.annotations.NullMarked;
