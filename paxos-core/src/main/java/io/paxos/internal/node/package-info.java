// SPDX-License-Identifier: Apache-2.0
/**
 * One replicated log around the protocol: its order of work, its state machine and its threads. Read {@code driver},
 * {@code work}, {@code apply} and {@code runtime}, in this order.
 *
 * <p>This layer knows nothing of other groups. Splits, locks and messages reach it only through {@code apply.LogRules}.
 */
@NullMarked
package io.paxos.internal.node;

import org.jspecify.annotations.NullMarked;
