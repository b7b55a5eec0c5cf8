// SPDX-License-Identifier: Apache-2.0
/**
 * The messages between members, with one record per message, and their binary encoding.
 *
 * <p>The protocol creates messages, and a transport delivers them in {@link io.paxos.internal.message.MessageFrame}s.
 * This package holds no protocol logic. The decoder checks every length before it allocates, and reports all malformed
 * input as a {@link io.paxos.message.MalformedFrameException}.
 */
@NullMarked
package io.paxos.internal.message;

import org.jspecify.annotations.NullMarked;
