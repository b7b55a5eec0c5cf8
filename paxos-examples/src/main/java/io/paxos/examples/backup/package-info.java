// SPDX-License-Identifier: Apache-2.0
/**
 * The commands {@code backup}, {@code backup verify} and {@code restore}, built on {@link io.paxos.Backup}.
 *
 * <p>They must never change their source. While a backup goes to standard output, they print nothing else there.
 */
@NullMarked
package io.paxos.examples.backup;

import org.jspecify.annotations.NullMarked;
