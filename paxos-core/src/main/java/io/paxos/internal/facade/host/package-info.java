// SPDX-License-Identifier: Apache-2.0
/**
 * Implements {@code PaxosHost}: its start, the operator's plans and splits, its health and its metrics.
 * {@code LocalHost} is the handle that users get, and {@code RunningHost} holds its parts. {@code HostAssembly} gives a
 * {@code HostCore} its threads, files and nodes.
 *
 * <p>What must never happen: a failed group makes the host unready for its other groups.
 */
@NullMarked
package io.paxos.internal.facade.host;

import org.jspecify.annotations.NullMarked;
