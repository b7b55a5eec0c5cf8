// SPDX-License-Identifier: Apache-2.0
/**
 * Runs scenarios for the pure core from the text files in {@code src/test/resources/transcripts}. The README there
 * lists the verbs.
 *
 * <pre>
 *   *.txt ──▶ Transcript ──▶ Script ──▶ Cluster ──▶ Member ──▶ Replica.step
 *                 ▲                       │  │         └─────▶ Disk
 *                 │                       │  └──▶ Network
 *                 └──── Log ◀── Wording ──┘  └──▶ Observer (agreement, and that no message outruns the disk)
 * </pre>
 *
 * <p>This package uses no real clock and no unseeded randomness, so a file always produces the same output.
 */
@NullMarked
package io.paxos.internal.protocol.transcript;

import org.jspecify.annotations.NullMarked;
