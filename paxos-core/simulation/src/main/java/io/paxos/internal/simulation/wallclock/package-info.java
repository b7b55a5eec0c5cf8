// SPDX-License-Identifier: Apache-2.0
/**
 * Real time for {@link io.paxos.simulation.StateMachineCheck}: its progress reports, its time limits, and the dates in
 * its other JVMs. A simulated run must never use this package.
 */
@NullMarked
package io.paxos.internal.simulation.wallclock;

import org.jspecify.annotations.NullMarked;
