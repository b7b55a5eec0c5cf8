// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

/**
 * Reports whether the journal has the resources to continue. Internal: applications must not depend on this class.
 *
 * @param isShort whether space, an inode or a file descriptor is missing. {@link Journal#prepare} tries again
 * @param detail the directory and the reason, for operators; empty without a shortage
 */
public record JournalSpace(boolean isShort, String detail) {

    /** No resource is missing. */
    public static final JournalSpace ENOUGH = new JournalSpace(false, "");
}
