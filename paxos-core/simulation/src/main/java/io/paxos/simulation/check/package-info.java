// SPDX-License-Identifier: Apache-2.0
/** The specification against which the simulator checks the answers of your state machine. */
@NullMarked
package io.paxos.simulation.check;

import org.jspecify.annotations.NullMarked;
