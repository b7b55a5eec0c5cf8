// SPDX-License-Identifier: Apache-2.0
/** The simulated clients, readers and workloads of one log, and the checks of the answers that they get. */
@NullMarked
package io.paxos.internal.simulation.client;

import org.jspecify.annotations.NullMarked;
