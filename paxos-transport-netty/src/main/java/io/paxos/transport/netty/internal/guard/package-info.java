// SPDX-License-Identifier: Apache-2.0
/**
 * Internal protection of the member and client ports against unexpected connections. It limits their number and
 * their memory, names their protocol and rate-limits the warnings.
 */
@NullMarked
package io.paxos.transport.netty.internal.guard;

import org.jspecify.annotations.NullMarked;
