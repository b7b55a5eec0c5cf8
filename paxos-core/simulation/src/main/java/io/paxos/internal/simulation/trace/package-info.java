// SPDX-License-Identifier: Apache-2.0
/**
 * The events of a simulated run, in virtual time. Properties check them, and reports draw them.
 * <pre>
 *   simulator ──┬──▶ fingerprint of all events       equal for two runs of a seed
 *               ├──▶ each Property                   all events of the kinds that it watches
 *               └──▶ the first events, up to a limit for debugging
 * </pre>
 *
 * <p>An event must never depend on a wall clock or on hash order.
 */
@NullMarked
package io.paxos.internal.simulation.trace;

import org.jspecify.annotations.NullMarked;
