// SPDX-License-Identifier: Apache-2.0
/**
 * State that all nodes of one JVM share. {@code Pass} lets the groups of a host share wake-ups and flushes.
 * {@code UsedMachines} checks that the application's factories create new state machines.
 * {@code Futures} unwraps failures.
 * {@code RunningCheck} holds the times of the check that a thread runs.
 *
 * <p>What must never happen: a deferred action is lost, or two nodes change one state.
 */
@NullMarked
package io.paxos.internal.base.jvm;

import org.jspecify.annotations.NullMarked;
