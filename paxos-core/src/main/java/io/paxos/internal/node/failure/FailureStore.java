// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.failure;

import io.paxos.internal.message.Skip;
import io.paxos.internal.storage.Storage;
import io.paxos.model.Position;
import java.io.IOException;
import java.util.List;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the {@link FailureFile} of a running replica. Each change replaces the file, so the older skips move into
 * archives. The cost of a skip then does not depend on the number of earlier ones.
 *
 * <p>A skip is written to its new file before it leaves the old one. After a crash it can be in both, which does no
 * harm. Used only by the applying thread.
 */
public final class FailureStore {

    /** With more skips in the main file, the next change moves them into an archive. */
    static final int RECENT_SKIPS_MAX = 256;

    private static final Pattern ARCHIVE = Pattern.compile(FailureFile.ARCHIVE_PREFIX + "([0-9]{1,18})");

    private final Storage directory;
    private final SkipSet recent = new SkipSet();
    private final SkipSet promises = new SkipSet();

    /** The slot of the last skip in each archive, by the archive's number. */
    private final TreeMap<Long, Long> archives = new TreeMap<>();

    private @Nullable ApplyFailure failure;

    private FailureStore(Storage directory) {
        this.directory = directory;
    }

    /** Reads the files, and changes none. */
    public static FailureStore open(Storage directory) throws IOException {
        var store = new FailureStore(directory);
        FailureFile file = FailureFile.read(directory, FailureFile.NAME);
        store.failure = file.failure();
        file.skips().forEach(store.recent::add);
        file.promises().forEach(store.promises::add);
        for (String name : directory.list()) {
            Matcher archive = ARCHIVE.matcher(name);
            if (archive.matches()) {
                store.archives.put(
                        Long.valueOf(archive.group(1)),
                        lastSlotOf(FailureFile.read(directory, name).skips()));
            }
        }
        return store;
    }

    private static long lastSlotOf(List<Skip> skips) {
        return skips.stream().mapToLong(skip -> skip.position().slot()).max().orElse(0);
    }

    /** Returns everything that is stored. Reads the archives. */
    public FailureFile content() throws IOException {
        var all = new SkipSet();
        recent.all().forEach(all::add);
        for (long number : archives.keySet()) {
            FailureFile.read(directory, nameOf(number)).skips().forEach(all::add);
        }
        return new FailureFile(failure, all.all(), promises.all());
    }

    private static String nameOf(long archive) {
        return FailureFile.ARCHIVE_PREFIX + archive;
    }

    public @Nullable ApplyFailure failure() {
        return failure;
    }

    /** Returns whether the replica has promised not to try the command. */
    public boolean hasPromised(Position position) {
        return promises.find(position, 0) != null;
    }

    /** Replaces the failure, or deletes it. A failure also replaces the promise for its call. */
    public void putFailure(@Nullable ApplyFailure next) throws IOException {
        failure = next;
        if (next != null) {
            promises.remove(next.skip());
        }
        write();
    }

    /**
     * Adds skips, which replace the promises for their calls.
     *
     * @param floor the skips and promises up to this slot are obsolete
     * @param endsFailure whether to delete the failure with the same write
     */
    public void putSkips(List<Skip> skips, long floor, boolean endsFailure) throws IOException {
        recent.trim(floor);
        promises.trim(floor);
        skips.forEach(recent::add);
        skips.forEach(promises::remove);
        failure = endsFailure ? null : failure;
        deleteArchivesUpTo(floor);
        write();
    }

    private void deleteArchivesUpTo(long slot) throws IOException {
        for (long number : List.copyOf(archives.keySet())) {
            if (archives.getOrDefault(number, 0L) <= slot) {
                directory.discard(nameOf(number));
                archives.remove(number);
            }
        }
    }

    private void write() throws IOException {
        if (recent.size() > RECENT_SKIPS_MAX) {
            long number = archives.isEmpty() ? 1 : archives.lastKey() + 1;
            List<Skip> older = recent.all();
            new FailureFile(null, older).writeTo(directory, nameOf(number), false);
            archives.put(number, lastSlotOf(older));
            recent.trim(Long.MAX_VALUE);
        }
        new FailureFile(failure, recent.all(), promises.all())
                .writeTo(directory, FailureFile.NAME, !archives.isEmpty());
    }
}
