// SPDX-License-Identifier: Apache-2.0
/** Internal support for member and client connections: addresses, threads, backoff, keepalive and failure texts. */
@NullMarked
package io.paxos.transport.netty.internal.connect;

import org.jspecify.annotations.NullMarked;
