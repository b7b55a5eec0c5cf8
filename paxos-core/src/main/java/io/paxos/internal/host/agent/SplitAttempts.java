// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

import io.paxos.internal.storage.Storage;
import java.io.IOException;
import java.util.List;

/**
 * Counts how often this host has begun or resumed a split of one group without completing it. A copy can end its
 * process, for example for a lack of memory, so the count is on disk: one empty file for each attempt. A failure of the
 * disk only loses the count, and the copy then reports that failure itself.
 *
 * @param parent the directory of the group's replica
 */
record SplitAttempts(Storage parent) {
    /** A crash costs up to two attempts: the host resumes the split, and a series then repeats it. */
    static final int ATTEMPTS_MAX = 6;

    private static final String PREFIX = "split-attempt-";

    /** Counts an attempt. Returns false if too many have failed. */
    boolean tryBegin() {
        try {
            int earlier = files().size();
            if (earlier >= ATTEMPTS_MAX) {
                return false;
            }
            parent.create(PREFIX + (earlier + 1)).close();
            parent.force();
        } catch (IOException ignored) {
            // See the class comment.
        }
        return true;
    }

    /** Deletes the last file first, so that the remaining ones have no gap. */
    void reset() {
        try {
            List<String> files = files();
            for (int i = files.size() - 1; i >= 0; i--) {
                parent.delete(files.get(i));
            }
        } catch (IOException ignored) {
            // The end of the next split tries again.
        }
    }

    private List<String> files() throws IOException {
        return parent.list().stream().filter(name -> name.startsWith(PREFIX)).toList();
    }
}
