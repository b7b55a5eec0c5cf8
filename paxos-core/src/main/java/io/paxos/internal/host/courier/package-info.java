// SPDX-License-Identifier: Apache-2.0
/**
 * Carries messages and the steps of transactions between the logs of groups. It runs in a host's relay.
 *
 * <p>A courier reads the {@link io.paxos.internal.group.exchange.Exchange} of a local replica, and submits commands. It
 * keeps nothing that must survive a crash. It must never leave out an earlier message of a route, or invent a vote to
 * commit.
 */
@NullMarked
package io.paxos.internal.host.courier;

import org.jspecify.annotations.NullMarked;
