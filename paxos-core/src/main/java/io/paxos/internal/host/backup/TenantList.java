// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.backup;

import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.storage.FileStorage;
import io.paxos.internal.storage.SmallFiles;
import io.paxos.model.ClusterId;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The groups of a cluster that own no hash slots. No backup of another group shows that they exist, so each host writes
 * this list next to its backups. {@code docs/reference/snapshot-format.md} has the format.
 *
 * <p>A cluster never uses a deleted number again. So the lists of any hosts and times merge without an order.
 *
 * @param tenants the groups that a complete backup contains, without the deleted ones
 */
public record TenantList(ClusterId cluster, SortedSet<Integer> tenants, SortedSet<Integer> deletedGroups) {
    private static final Pattern FILE_NAME = Pattern.compile("tenants-n\\d+\\.list");
    private static final String KIND = "paxos tenants ";

    public TenantList {
        SortedSet<Integer> existing = new TreeSet<>(tenants);
        existing.removeAll(deletedGroups);
        tenants = Collections.unmodifiableSortedSet(existing);
        deletedGroups = Collections.unmodifiableSortedSet(new TreeSet<>(deletedGroups));
    }

    /** Omits a group that is still being created. It has no log, and so has neither data nor a backup. */
    public static TenantList of(ClusterId cluster, Placement placement) {
        SortedSet<Integer> tenants = new TreeSet<>();
        for (GroupRecord group : placement.groups().values()) {
            if (group.hashSlots().count() == 0 && group.phase() != GroupRecord.Phase.FOUNDING) {
                tenants.add(group.number());
            }
        }
        return new TenantList(cluster, tenants, new TreeSet<>(placement.deletedGroups()));
    }

    /** Returns a copy with further tenants, and further deleted groups. */
    public TenantList with(Collection<Integer> moreTenants, Collection<Integer> moreDeleted) {
        return new TenantList(cluster, union(tenants, moreTenants), union(deletedGroups, moreDeleted));
    }

    private static SortedSet<Integer> union(Collection<Integer> first, Collection<Integer> second) {
        return new TreeSet<>(Stream.concat(first.stream(), second.stream()).toList());
    }

    /**
     * Merges the lists among these files. Returns null if there is none, as in the backups of releases before 0.7.
     *
     * @throws IOException if a list is damaged, or the lists name several clusters
     */
    static @Nullable TenantList mergeAll(List<Path> files) throws IOException {
        TenantList merged = null;
        for (Path file : files) {
            if (!FILE_NAME.matcher(String.valueOf(file.getFileName())).matches()) {
                continue;
            }
            TenantList list = Files.size(file) <= CheckedText.BYTES_MAX ? decode(Files.readAllBytes(file)) : null;
            if (list == null) {
                throw new IOException(file + " is damaged, or a later release wrote it. Copy it again. If another host"
                        + " has written its list, you can also delete it");
            }
            if (merged != null && !merged.cluster.equals(list.cluster)) {
                throw new IOException("the directory mixes clusters: " + file + " lists the tenants of " + list.cluster
                        + ", and another file those of " + merged.cluster);
            }
            merged = merged == null ? list : merged.with(list.tenants, list.deletedGroups);
        }
        return merged;
    }

    /** Replaces the host's list atomically and durably. Refuses to replace a file of another kind. */
    void writeInto(Path directory, NodeId host) throws IOException {
        String name = "tenants-" + host + ".list";
        Path file = directory.resolve(name);
        if (Files.exists(file)) {
            try (InputStream in = Files.newInputStream(file)) {
                String start = CheckedText.textOf(in.readNBytes(2 * KIND.length()));
                checkIo(start.isBlank() || start.startsWith(KIND), file + " is no list of tenants; move it away");
            }
        }
        var files = new FileStorage(directory, false);
        SmallFiles.replace(files, name, ByteBuffer.wrap(encode()));
        files.force();
    }

    byte[] encode() {
        StringBuilder text = new StringBuilder(KIND + "1\ncluster " + cluster.name() + "\n");
        tenants.forEach(group -> text.append("group " + group + "\n"));
        deletedGroups.forEach(group -> text.append("deleted " + group + "\n"));
        return CheckedText.seal(text.toString());
    }

    /** Returns null unless {@link #encode} has produced the bytes, apart from what {@link CheckedText} forgives. */
    static @Nullable TenantList decode(byte[] bytes) {
        String text = CheckedText.textOf(bytes);
        ClusterId cluster = null;
        SortedSet<Integer> tenants = new TreeSet<>();
        SortedSet<Integer> deleted = new TreeSet<>();
        try {
            for (String line : text.split("\n", -1)) {
                String value = line.substring(line.indexOf(' ') + 1);
                if (line.startsWith("cluster ")) {
                    cluster = new ClusterId(value);
                } else if (line.startsWith("group ")) {
                    tenants.add(CheckedText.groupOf(value));
                } else if (line.startsWith("deleted ")) {
                    deleted.add(CheckedText.groupOf(value));
                }
            }
        } catch (IllegalArgumentException malformed) {
            return null;
        }
        TenantList list = cluster == null ? null : new TenantList(cluster, tenants, deleted);
        return list != null && text.equals(new String(list.encode(), StandardCharsets.US_ASCII)) ? list : null;
    }
}
