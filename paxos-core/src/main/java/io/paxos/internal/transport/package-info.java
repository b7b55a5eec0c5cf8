// SPDX-License-Identifier: Apache-2.0
/** What the library's own transports offer beyond {@link io.paxos.transport.Transport}. */
@NullMarked
package io.paxos.internal.transport;

import org.jspecify.annotations.NullMarked;
