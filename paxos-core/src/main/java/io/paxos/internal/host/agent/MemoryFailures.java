// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

import io.paxos.internal.storage.SmallFiles;
import io.paxos.internal.storage.Storage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Keeps a command that exhausts the heap from stopping a host again and again. Thread-safe.
 *
 * <ul>
 *   <li>If {@code apply} runs out of memory, the replica restarts, because another group may have caused that.
 *   <li>If it runs out at the same slot again, the replica stays stopped.
 *   <li>If the shortage stops the host, a file names the groups. The next process deletes it, and leaves them stopped.
 * </ul>
 */
public final class MemoryFailures {
    private static final String FILE = "out-of-memory";
    private static final int FILE_BYTES_MAX = 64 << 10;
    private static final Pattern GROUP = Pattern.compile("\\d{1,7}");

    /** A state machine that has not returned for this long may be filling the heap. */
    private static final long BUSY_MILLIS_MIN = 10;

    private final Storage root;
    private final Set<Integer> ofLastProcess = new TreeSet<>();

    /** The applied slot at the latest failure, by group. */
    private final Map<Integer, Long> slots = new TreeMap<>();

    /** Reads the file of the last process, and deletes it. */
    public MemoryFailures(Storage root) throws IOException {
        this.root = root;
        if (root.status(FILE) != null) {
            ofLastProcess.addAll(read(root));
        }
    }

    private static Set<Integer> read(Storage root) throws IOException {
        String text = StandardCharsets.US_ASCII
                .decode(SmallFiles.read(root, FILE, FILE_BYTES_MAX))
                .toString();
        root.delete(FILE);
        return GROUP.matcher(text)
                .results()
                .map(number -> Integer.valueOf(number.group()))
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Returns whether the group's state machine ran out of memory when the last process did. */
    public synchronized boolean hasStoppedHost(int group) {
        return ofLastProcess.contains(group);
    }

    /** Lets the group start again, because a restore or a replacement has given it a new directory. */
    public synchronized void forget(int group) {
        ofLastProcess.remove(group);
        slots.remove(group);
    }

    /** Records a failure of {@code apply}. Returns whether it repeats the previous one. */
    public synchronized boolean repeats(int group, long appliedSlot) {
        Long previous = slots.put(group, appliedSlot);
        return previous != null && previous == appliedSlot;
    }

    /** Returns the groups whose {@code apply} has run out of memory, or else those whose state machine is busy. */
    public static SortedSet<Integer> suspectsAmong(Map<Integer, ? extends HostedNode> replicas) {
        SortedSet<Integer> failed = new TreeSet<>();
        SortedSet<Integer> busy = new TreeSet<>();
        replicas.forEach((group, replica) -> {
            if (replica.hasApplyLackedMemory()) {
                failed.add(group);
            } else if (replica.isRestoring() || replica.applyStalledMillis() >= BUSY_MILLIS_MIN) {
                busy.add(group);
            }
        });
        return failed.isEmpty() ? busy : failed;
    }

    /** Stores these groups for the next process, with those that this process has left stopped. */
    public void store(Set<Integer> groups) throws IOException {
        SortedSet<Integer> all = new TreeSet<>(groups);
        synchronized (this) {
            all.addAll(ofLastProcess);
        }
        String lines = all.stream().map(group -> group + "\n").collect(Collectors.joining());
        SmallFiles.replace(root, FILE, ByteBuffer.wrap(lines.getBytes(StandardCharsets.US_ASCII)));
        root.force();
    }
}
