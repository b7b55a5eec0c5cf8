// SPDX-License-Identifier: Apache-2.0
/**
 * Runs an application's state machine in other JVMs, with other clocks and settings, and compares the results. It finds
 * behavior that is stable within one JVM.
 */
@NullMarked
package io.paxos.internal.simulation.machine.jvm;

import org.jspecify.annotations.NullMarked;
