// SPDX-License-Identifier: Apache-2.0
/** Inspects the log of a stopped node. */
@NullMarked
package io.paxos.journal;

import org.jspecify.annotations.NullMarked;
