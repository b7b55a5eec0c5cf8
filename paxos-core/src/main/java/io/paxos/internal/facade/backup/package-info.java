// SPDX-License-Identifier: Apache-2.0
/**
 * Implements the backups and restores of the API, with their threads, files and waits. {@code GroupRestore} replaces
 * the log of one group.
 *
 * <p>What must never happen: a restored group starts while one of its old replicas runs.
 */
@NullMarked
package io.paxos.internal.facade.backup;

import org.jspecify.annotations.NullMarked;
