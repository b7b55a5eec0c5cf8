// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

import io.paxos.internal.host.agent.DormantNotes.Note;
import io.paxos.internal.host.agent.DormantTable.Row;
import io.paxos.internal.host.link.HostBeats;
import io.paxos.internal.message.Claim;
import io.paxos.internal.message.Message;
import io.paxos.internal.node.driver.read.LogAccount;
import io.paxos.internal.protocol.HostView;
import io.paxos.internal.storage.IoFailures;
import io.paxos.internal.storage.Storage;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the time and the log size of each dormant replica, in memory and in the {@link DormantNotes}. Thread-safe.
 *
 * <p>An account stays until its replica has applied a later slot, because only that slot records the time. So the time
 * survives a start that fails, a crash before the election, and a process without dormancy. While the replica is
 * dormant, its row holds a second copy.
 */
final class DormantAccounts {
    /**
     * @param sinceMillis a time of this process at which the claim's prefix was already chosen
     * @param log null if only a row is known, which has no size
     */
    private record Account(
            Claim claim, long sinceMillis, @Nullable LogAccount log) {
        boolean isOf(Claim other) {
            return claim.incarnation().equals(other.incarnation()) && claim.knownChosen() == other.knownChosen();
        }
    }

    private final Storage root;
    private final HostBeats beats;
    private final DormantReplicas.Platform platform;

    // Guarded by this object.
    private final SortedMap<Integer, Account> accounts = new TreeMap<>();
    private boolean hasChanged;

    DormantAccounts(Storage root, HostBeats beats, DormantReplicas.Platform platform) {
        this.root = root;
        this.beats = beats;
        this.platform = platform;
    }

    private long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(platform.nowNanos());
    }

    /** Reads the notes, and adds the times of the table. Even an outdated table has true times. */
    synchronized void load(DormantTable table) {
        try {
            DormantNotes.read(root)
                    .notes()
                    .forEach(note -> put(note.group(), note.claim(), note.ageMillis(), note.log()));
        } catch (IOException unusable) {
            warn("are unusable", unusable);
        }
        hasChanged = false;
        for (Row row : table.rows()) {
            Account known = accounts.get(row.group());
            if (known == null || known.claim.knownChosen() <= row.claim().knownChosen()) {
                put(row.group(), row.claim(), table.clockMillis() - row.sinceMillis(), null);
            }
        }
        accounts.forEach((group, account) ->
                beats.setDormantTime(group, new HostView.DormantTime(account.claim, ageOf(account))));
    }

    /**
     * Opens an account. If the replica had one at the same prefix, the longer time counts.
     *
     * @param log null to keep the known size
     */
    synchronized void put(int group, Claim claim, long ageMillis, @Nullable LogAccount log) {
        long sinceMillis = nowMillis() - ageMillis;
        Account known = accounts.get(group);
        if (known == null || !known.isOf(claim)) {
            accounts.put(group, new Account(claim, sinceMillis, log));
            hasChanged = true;
        } else {
            long earliestMillis = Math.min(known.sinceMillis, sinceMillis);
            accounts.put(group, new Account(claim, earliestMillis, log != null ? log : known.log));
            hasChanged |= log != null;
        }
    }

    /** Returns the size of the row's log, or null if it is unknown. */
    synchronized @Nullable LogAccount logOf(Row row) {
        Account known = accounts.get(row.group());
        return known != null && known.isOf(row.claim()) ? known.log : null;
    }

    /** Returns for how long the row's prefix has been chosen, or 0 if it has no account. */
    synchronized long ageOf(Row row) {
        Account known = accounts.get(row.group());
        return known != null && known.isOf(row.claim()) ? ageOf(known) : 0;
    }

    private long ageOf(Account account) {
        return Math.min(Math.max(0, nowMillis() - account.sinceMillis), Message.PrefixAge.MILLIS_MAX);
    }

    /** Closes the account of a running replica, if that has applied a later slot. */
    synchronized void onApplied(int group, long slot) {
        Account known = accounts.get(group);
        if (known != null && slot > known.claim.knownChosen()) {
            accounts.remove(group); // The old note does no harm, so it can wait for the next change.
        }
    }

    /** Closes the accounts of all other groups. */
    synchronized void retain(Set<Integer> groups) {
        accounts.keySet().retainAll(groups);
    }

    /** Lets the next {@link #store} write the current ages. */
    synchronized void onClockDue() {
        hasChanged |= !accounts.isEmpty();
    }

    /** Stores all changes durably. Blocks. One thread at a time may call it. After a failure, the old notes stay. */
    void store() {
        List<Note> notes = takeChanged();
        try {
            if (notes != null) {
                new DormantNotes(notes).write(root);
                root.force();
            }
        } catch (IOException failed) {
            warn("cannot be written, so a restart may lose agreed time", failed);
            onClockDue();
        }
    }

    private synchronized @Nullable List<Note> takeChanged() {
        if (!hasChanged) {
            return null;
        }
        hasChanged = false;
        return accounts.entrySet().stream()
                .map(each -> noteOf(each.getKey(), each.getValue()))
                .toList();
    }

    private Note noteOf(int group, Account account) {
        LogAccount log = account.log != null ? account.log : LogAccount.NONE;
        return new Note(group, account.claim.incarnation(), account.claim.knownChosen(), ageOf(account), log);
    }

    private void warn(String problem, IOException cause) {
        platform.logger().warn("the notes on dormant replicas in {} {}: {}", root, problem, IoFailures.describe(cause));
    }
}
