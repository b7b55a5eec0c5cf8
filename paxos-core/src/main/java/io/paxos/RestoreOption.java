// SPDX-License-Identifier: Apache-2.0
package io.paxos;

/** An option of {@link Backup#restore}. */
public enum RestoreOption {
    /**
     * Lets agreed time continue where the source ends. Keys and leases then get the lifetime that they had
     * left, even if they have expired since. Use it to inspect old data, or if the date of the backup is wrong.
     */
    KEEP_AGREED_TIME,

    /**
     * Lowers a commit time that lies more than 10 seconds in the future to this machine's time. New entries then have
     * lower commit times than old ones.
     */
    RESET_COMMIT_TIME,

    /**
     * Lets the first start skip each restored command at which the state machine throws. The node logs each position.
     * The old cluster may have acknowledged such a command. The skips are permanent, also for a corrected build.
     */
    SKIP_FAILED_COMMANDS
}
