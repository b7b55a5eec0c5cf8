// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.backup;

import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.internal.model.CommitTimes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * States that the backups in a directory show one moment. It is written last, so it also proves that they are complete.
 * {@code docs/reference/snapshot-format.md} has the format.
 *
 * @param slots the last slot of each group's backup
 * @param deletedGroups the numbers that the cluster had retired. A message to such a group returns to its sender
 */
public record BackupManifest(Instant time, SortedMap<Integer, Long> slots, SortedSet<Integer> deletedGroups) {

    public static final String FILE_NAME = "manifest";

    static final String UNFINISHED_FILE_NAME = FILE_NAME + ".new";

    private static final String FIRST_LINE = "paxos consistent backup 1";

    /**
     * Returns null if the directory holds no consistent backup.
     *
     * @throws IOException if it holds an unfinished one, or has one in a subdirectory. A reader would take those files
     *     for ordinary backups, and mix them with others
     */
    public static @Nullable BackupManifest in(Path directory) throws IOException {
        Path file = directory.resolve(FILE_NAME);
        if (!Files.isRegularFile(file)) {
            requireFinished(directory);
            for (Path entry : BackupCollection.entriesOf(directory)) {
                if (Files.isRegularFile(entry.resolve(FILE_NAME))) {
                    throw new IOException(directory + " contains the consistent backup " + entry
                            + "; name that directory, or move it away");
                }
                requireFinished(entry);
            }
            return null;
        }
        BackupManifest manifest = readIfIntact(directory);
        if (manifest == null) {
            throw new IOException(file + " is damaged, or a later release wrote it. Copy it again, or use another"
                    + " backup. If you move it away, the groups can be restored, but not as one consistent state");
        }
        return manifest;
    }

    /** Returns null if the directory has no manifest, or a damaged one. */
    static @Nullable BackupManifest readIfIntact(Path directory) throws IOException {
        Path file = directory.resolve(FILE_NAME);
        return Files.isRegularFile(file) && Files.size(file) <= CheckedText.BYTES_MAX
                ? decode(Files.readAllBytes(file))
                : null;
    }

    /** Call it only for a directory without a manifest. A copy of a complete backup can have both files. */
    static void requireFinished(Path directory) throws IOException {
        if (Files.exists(directory.resolve(UNFINISHED_FILE_NAME))) {
            throw new IOException(directory + " holds an unfinished consistent backup, or an incomplete copy of one. If"
                    + " a host or a copy is still writing it, wait. Otherwise use another directory");
        }
    }

    public byte[] encode() {
        StringBuilder text = new StringBuilder(FIRST_LINE + "\ntime " + time + "\n");
        slots.forEach((group, slot) -> text.append("group " + group + " slot " + slot + "\n"));
        deletedGroups.forEach(group -> text.append("deleted " + group + "\n"));
        return CheckedText.seal(text.toString());
    }

    /** Returns null unless {@link #encode} has produced the bytes, apart from what {@link CheckedText} forgives. */
    static @Nullable BackupManifest decode(byte[] bytes) {
        String text = CheckedText.textOf(bytes);
        Instant time = Instant.EPOCH;
        SortedMap<Integer, Long> slots = new TreeMap<>();
        SortedSet<Integer> deleted = new TreeSet<>();
        try {
            for (String line : text.split("\n", -1)) {
                String[] words = line.split(" ", -1);
                if (words.length == 2 && words[0].equals("time")) {
                    time = CommitTimes.toInstant(CommitTimes.toMicros(Instant.parse(words[1])));
                } else if (words.length == 4 && words[0].equals("group")) {
                    slots.put(CheckedText.groupOf(words[1]), Long.parseLong(words[3]));
                } else if (words.length == 2 && words[0].equals("deleted")) {
                    deleted.add(CheckedText.groupOf(words[1]));
                }
            }
        } catch (IllegalArgumentException | DateTimeException malformed) {
            return null;
        }
        var manifest = new BackupManifest(time, slots, deleted);
        return text.equals(new String(manifest.encode(), StandardCharsets.US_ASCII)) ? manifest : null;
    }

    /** Throws unless these are exactly the backups that the manifest lists. */
    public void requireMatch(Collection<BackupCollection.GroupBackup> newest) throws IOException {
        SortedMap<Integer, Long> missing = new TreeMap<>(slots);
        for (BackupCollection.GroupBackup backup : newest) {
            BackupCollection.requireSameCluster(newest.iterator().next(), backup);
            checkIo(
                    missing.remove(backup.name().group(), backup.slot()),
                    backup.file() + " does not belong to the consistent backup of " + time + "; move it away");
        }
        if (!missing.isEmpty()) {
            throw new IOException("the consistent backup of " + time + " lacks the file of "
                    + BackupCollection.describe(List.copyOf(missing.keySet())));
        }
    }
}
