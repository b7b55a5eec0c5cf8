// SPDX-License-Identifier: Apache-2.0
/**
 * The checks of {@code StateMachineCheck} on an application's state machine: determinism, queries, snapshots, stores
 * and splits. Each failure names the broken rule and its remedy.
 */
@NullMarked
package io.paxos.internal.simulation.machine;

import org.jspecify.annotations.NullMarked;
