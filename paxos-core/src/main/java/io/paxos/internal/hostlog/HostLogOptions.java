// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.hostlog;

/**
 * The settings of a {@link HostLog}.
 *
 * @param fileBytes the size of each of its two files, a multiple of 16 KiB
 * @param joinAfterAppends the appends that a replica forces itself before it joins. Joining itself costs forces
 * @param leaveAfterMillis the time without a shared append after which a replica leaves. It is also the pause after a
 *     failure of the log
 */
public record HostLogOptions(
        Sharing sharing, int fileBytes, int joinAfterAppends, long leaveAfterMillis, boolean directWrites) {
    /** When replicas use the log. Recovery always reads it. */
    public enum Sharing {
        NEVER,
        WHEN_CROWDED,
        ALWAYS
    }

    /** Returns the settings of a real host. */
    public static HostLogOptions of(boolean isEnabled, boolean directWrites) {
        return new HostLogOptions(isEnabled ? Sharing.WHEN_CROWDED : Sharing.NEVER, 32 << 20, 8, 10_000, directWrites);
    }
}
