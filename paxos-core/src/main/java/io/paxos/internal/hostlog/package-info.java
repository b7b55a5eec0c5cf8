// SPDX-License-Identifier: Apache-2.0
/**
 * The host log, through which the busy replicas of a host share forces (fsyncs). It owns no thread. See
 * {@code docs/reference/host-log-format.md}.
 *
 * <p>In: bytes that a replica will later write to its own segment. Out: reports that they are durable, and the same
 * bytes after a crash.
 *
 * <p>What must never happen: the log returns a replica's entry that neither holds nor counts an acknowledged record.
 */
@NullMarked
package io.paxos.internal.hostlog;

import org.jspecify.annotations.NullMarked;
