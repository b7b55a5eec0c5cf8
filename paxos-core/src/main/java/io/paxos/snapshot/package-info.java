// SPDX-License-Identifier: Apache-2.0
/** Inspects the snapshots of a stopped node. */
@NullMarked
package io.paxos.snapshot;

import org.jspecify.annotations.NullMarked;
