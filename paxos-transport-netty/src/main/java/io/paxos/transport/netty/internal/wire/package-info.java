// SPDX-License-Identifier: Apache-2.0
/**
 * The messages of the client protocol, their encoding, and TLS. The client and the endpoint both use this package. It
 * is not part of the API. {@code docs/reference/client-protocol.md} specifies the format.
 *
 * <p>In: untrusted bytes, or messages to send. Out: checked messages, or frames.
 *
 * <p>What must never happen: the encoding of an existing message changes, or an unchecked length allocates memory.
 */
@NullMarked
package io.paxos.transport.netty.internal.wire;

import org.jspecify.annotations.NullMarked;
