// SPDX-License-Identifier: Apache-2.0
/** Lets the groups of a host share wake-ups and flushes. A deferred action must never be lost. */
@NullMarked
package io.paxos.pass;

import org.jspecify.annotations.NullMarked;
