// SPDX-License-Identifier: Apache-2.0
/**
 * The implementation of the transport, the remote client and the admin port. Nothing here is API. The client and the
 * endpoint share only {@code wire}, and the transport between members uses neither.
 */
@NullMarked
package io.paxos.transport.netty.internal;

import org.jspecify.annotations.NullMarked;
