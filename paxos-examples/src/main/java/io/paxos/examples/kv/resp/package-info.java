// SPDX-License-Identifier: Apache-2.0
/**
 * The server side of the Redis protocol, RESP2 and RESP3. The commands that query a server use {@code RespProbe} and
 * {@code InfoParser}.
 * <pre>
 *   bytes of a socket ──▶ RespDecoder ──▶ RespRequest     a call, a refusal, or the end of the connection
 *   reply bytes       ◀── RespReply   ◀── the command
 * </pre>
 *
 * <p>A server only decodes flat arrays of bulk strings and inline commands, so this package needs no general codec. The
 * decoder must never allocate memory for bytes that a client has announced but not sent.
 */
@NullMarked
package io.paxos.examples.kv.resp;

import org.jspecify.annotations.NullMarked;
