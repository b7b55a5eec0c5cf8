// SPDX-License-Identifier: Apache-2.0
/**
 * The acceptor: one durable promise, and the last vote of each open slot.
 *
 * <p>In: prepares and proposals. Out: writes, and the promises and votes that wait for those writes.
 *
 * <p>What must never happen: a vote below the promise, or an answer that leaves before its write is forced.
 */
@NullMarked
package io.paxos.internal.protocol.acceptor;

import org.jspecify.annotations.NullMarked;
