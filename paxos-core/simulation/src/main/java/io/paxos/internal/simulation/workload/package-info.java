// SPDX-License-Identifier: Apache-2.0
/** The built-in workloads: a counter, a register and a key-value store, each with its state machine and model. */
@NullMarked
package io.paxos.internal.simulation.workload;

import org.jspecify.annotations.NullMarked;
