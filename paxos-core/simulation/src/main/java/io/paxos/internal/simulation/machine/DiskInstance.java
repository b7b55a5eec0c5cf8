// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.machine;

/** One state machine on disk, for a check that opens, commits and closes the store itself. */
record DiskInstance(GuardedMachine machine, GuardedStore store) {}
