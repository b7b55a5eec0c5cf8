// SPDX-License-Identifier: Apache-2.0
/**
 * Commands that inspect the directory of a stopped node: {@code java -jar paxos-kv.jar journal}.
 *
 * <p>{@code inspect} prints a full report, and {@code verify} returns the verdict as an exit code. They must never
 * change a file or its timestamps, and must always agree with what startup does.
 */
@NullMarked
package io.paxos.examples.journal;

import org.jspecify.annotations.NullMarked;
