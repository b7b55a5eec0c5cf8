// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.storage.SmallFiles;
import io.paxos.storage.Storage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a command that exhausts the heap from stopping a host again and again. Thread-safe.
 *
 * <ul>
 *   <li>If {@code apply} runs out of memory, the replica restarts, because another group may have caused that.
 *   <li>If it runs out at the same slot again, the replica stays stopped.
 *   <li>If the shortage stops the host, a file names the groups. The next process deletes it, and leaves them stopped.
 * </ul>
 */
final class MemoryFailures {
    private static final String FILE = "out-of-memory";
    private static final int FILE_BYTES_MAX = 64 << 10;
    private static final Pattern GROUP = Pattern.compile("\\d{1,7}");
    private static final int RESERVE_BYTES = 1 << 20;

    private final Storage root;
    private final Set<Integer> ofLastProcess = ConcurrentHashMap.newKeySet();

    /** The applied slot at the latest failure, by group. */
    private final Map<Integer, Long> slots = new ConcurrentHashMap<>();

    /** Leaves space for the shutdown while a state machine fills the heap. */
    @SuppressWarnings("UnusedVariable")
    private volatile byte @Nullable [] reserve = new byte[RESERVE_BYTES];

    /** Reads the file of the last process, and deletes it. */
    MemoryFailures(Storage root) throws IOException {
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
    boolean hasStoppedHost(int group) {
        return ofLastProcess.contains(group);
    }

    /** Lets the group start again, because a restore or a replacement has given it a new directory. */
    void forget(int group) {
        ofLastProcess.remove(group);
        slots.remove(group);
    }

    /** Records a failure of {@code apply}. Returns whether it repeats the previous one. */
    boolean repeats(int group, long appliedSlot) {
        Long previous = slots.put(group, appliedSlot);
        return previous != null && previous == appliedSlot;
    }

    void releaseReserve() {
        reserve = null;
    }

    /** Stores these groups for the next process, with those that this process has left stopped. */
    void store(Set<Integer> groups) throws IOException {
        SortedSet<Integer> all = new TreeSet<>(groups);
        all.addAll(ofLastProcess);
        String lines = all.stream().map(group -> group + "\n").collect(Collectors.joining());
        SmallFiles.replace(root, FILE, ByteBuffer.wrap(lines.getBytes(StandardCharsets.US_ASCII)));
        root.force();
    }
}
