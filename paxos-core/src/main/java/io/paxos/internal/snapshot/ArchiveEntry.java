// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.snapshot;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.paxos.internal.base.PlainText;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.stream.Stream;

/**
 * A file or directory in a {@link StoreArchive}. Its header precedes its content.
 *
 * <pre>
 *   nameLength u16 | name in UTF-8 | length u64
 * </pre>
 *
 * @param name relative to the store. The name of a directory ends with {@code /}
 * @param length the size of the content, which is 0 for a directory
 */
record ArchiveEntry(String name, long length) {

    private static final int NAME_BYTES_MAX = 4_096;

    /** @throws IOException if the name leaves the store on any operating system, or loses characters in UTF-8 */
    static ArchiveEntry of(String name, long length) throws IOException {
        ArchiveEntry entry = new ArchiveEntry(name, length);
        String path = entry.path();
        boolean isPortable = name.getBytes(UTF_8).length <= NAME_BYTES_MAX
                && path.chars().noneMatch(c -> c < ' ' || c == '\\' || c == ':' || c == 0xFFFD)
                && Stream.of(path.split("/", -1)).noneMatch(part -> part.chars().allMatch(c -> c == '.' || c == ' '));
        if (!isPortable) {
            throw new IOException("store archive: '" + PlainText.oneLine(name)
                    + "' is no portable relative name; use letters, digits, '-', '_' and '.'");
        }
        if (length < 0 || (entry.isDirectory() && length > 0)) {
            throw new IOException("store archive: the length " + length + " of an entry is out of range");
        }
        return entry;
    }

    /** Returns the size of the header whose first two bytes are at this index. */
    static int headerBytesAt(ByteBuffer bytes, int index) {
        return Short.BYTES + Short.toUnsignedInt(bytes.getShort(index)) + Long.BYTES;
    }

    /** Reads one header, and moves the buffer's position past it. */
    static ArchiveEntry decode(ByteBuffer bytes) throws IOException {
        if (bytes.remaining() < Short.BYTES || bytes.remaining() < headerBytesAt(bytes, bytes.position())) {
            throw new IOException("store archive: the header of an entry is cut short");
        }
        byte[] name = new byte[Short.toUnsignedInt(bytes.getShort())];
        bytes.get(name);
        return of(new String(name, UTF_8), bytes.getLong());
    }

    byte[] header() {
        byte[] encoded = name.getBytes(UTF_8);
        return ByteBuffer.allocate(Short.BYTES + encoded.length + Long.BYTES)
                .putShort((short) encoded.length)
                .put(encoded)
                .putLong(length)
                .array();
    }

    boolean isDirectory() {
        return name.endsWith("/");
    }

    /** Returns the name without a final {@code /}. */
    String path() {
        return isDirectory() ? name.substring(0, name.length() - 1) : name;
    }
}
