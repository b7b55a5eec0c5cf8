// SPDX-License-Identifier: Apache-2.0
/**
 * Joins the API to the layers below: it checks arguments, creates futures, turns outcomes into exceptions, and judges
 * health. It is the only layer that may use {@code io.paxos}. {@code RunningServers} finds the library's own object
 * behind a user's node or host.
 *
 * <p>A class that a type of the API uses must not lead back to that type. So it takes functions as arguments. The only
 * exceptions are {@code LocalNode} and {@code LocalHost}, which the builders create.
 *
 * <p>What must never happen: a decision of the protocol is made here, because the simulator does not run this layer.
 */
@NullMarked
package io.paxos.internal.facade;

import org.jspecify.annotations.NullMarked;
