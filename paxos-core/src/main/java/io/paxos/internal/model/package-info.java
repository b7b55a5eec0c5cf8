// SPDX-License-Identifier: Apache-2.0
/**
 * The values that the protocol, the journal and the messages share: ballots, batches, memberships and records.
 *
 * <p>Constructors reject impossible values. This package uses no clock, thread, file, socket or randomness.
 */
@NullMarked
package io.paxos.internal.model;

import org.jspecify.annotations.NullMarked;
