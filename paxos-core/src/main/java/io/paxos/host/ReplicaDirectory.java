// SPDX-License-Identifier: Apache-2.0
package io.paxos.host;

import io.paxos.journal.JournalInspection;
import java.io.IOException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What a host knows about the directory of one replica.
 *
 * @param owner its identity; null if that cannot be read
 * @param damage why the identity cannot be read, or the empty string
 */
public record ReplicaDirectory(int group, long assignment, JournalInspection.@Nullable Owner owner, String damage) {
    private static final Pattern NAME = Pattern.compile("([1-9]\\d{0,6})-([1-9]\\d{0,17})");

    /** Returns an unread directory, or empty if the name is not that of a replica. */
    public static Optional<ReplicaDirectory> named(String name) {
        Matcher parts = NAME.matcher(name);
        return parts.matches()
                ? Optional.of(of(Integer.parseInt(parts.group(1)), Long.parseLong(parts.group(2))))
                : Optional.empty();
    }

    static ReplicaDirectory of(int group, long assignment) {
        return new ReplicaDirectory(group, assignment, null, "");
    }

    public String name() {
        return group + "-" + assignment;
    }

    /** Returns whether the directory has joined its group, so that it can start without the placement. */
    boolean isActivated() {
        return owner != null && owner.isActivated();
    }

    JournalInspection.Owner requireOwner() throws IOException {
        if (owner == null) {
            throw new IOException(damage);
        }
        return owner;
    }
}
