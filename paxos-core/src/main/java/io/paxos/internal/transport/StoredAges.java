// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.transport;

import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.internal.storage.Crc32c;
import io.paxos.internal.storage.SmallFiles;
import io.paxos.internal.storage.Storage;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The content of the file of an {@link AgeLedger}. {@code docs/reference/log-format.md} has the layout.
 *
 * @param owner the directory that has written the file
 * @param firstKnownBoot {@code own} lacks no process from this boot on, unless that process never raised the age
 * @param own the last age of each recent process of this directory, oldest first
 * @param sightings the latest age of each peer, in the order of their arrival
 */
record StoredAges(Incarnation owner, long firstKnownBoot, List<DirectoryAge> own, List<Sighting> sightings) {
    static final int PROCESSES_MAX = 64;
    static final int SIGHTINGS_MAX = 256;

    /** {@code PAXOSAGE} in ASCII. */
    private static final long MAGIC = 0x5041_584F_5341_4745L;

    private static final byte VERSION = 1;
    private static final int FIXED_BYTES = 8 + 1 + 8 + 8 + 2 + 2 + 4;
    static final int BYTES_MAX =
            FIXED_BYTES + PROCESSES_MAX * DirectoryAge.BYTES + SIGHTINGS_MAX * (4 + 8 + DirectoryAge.BYTES);

    /** The age that a peer has announced. */
    record Sighting(MemberId peer, DirectoryAge age) {}

    StoredAges {
        own = List.copyOf(own);
        sightings = List.copyOf(sightings);
    }

    static StoredAges empty(Incarnation owner, long firstKnownBoot) {
        return new StoredAges(owner, firstKnownBoot, List.of(), List.of());
    }

    /** Returns whether this directory may have had the age. It certainly has not if the result is false. */
    boolean mayHaveHad(DirectoryAge age) {
        return age.boot() < firstKnownBoot
                || own.stream().anyMatch(last -> last.process() == age.process() && last.step() >= age.step());
    }

    /** Returns the content with the next age of this process. It forgets the oldest process if necessary. */
    StoredAges raised(long boot, long process) {
        List<DirectoryAge> ages = new ArrayList<>(own);
        long step = !ages.isEmpty() && ages.getLast().process() == process
                ? ages.removeLast().step()
                : 0;
        ages.add(new DirectoryAge(boot, process, step + 1));
        long first = ages.size() > PROCESSES_MAX ? ages.removeFirst().boot() + 1 : firstKnownBoot;
        return new StoredAges(owner, first, ages, sightings);
    }

    StoredAges withSightings(List<Sighting> latest) {
        return new StoredAges(owner, firstKnownBoot, own, latest);
    }

    /** Throws if the file is missing or damaged. */
    static StoredAges read(Storage directory, String file) throws IOException {
        return decode(SmallFiles.read(directory, file, BYTES_MAX));
    }

    /** Replaces the file atomically and durably. */
    void write(Storage directory, String file) throws IOException {
        SmallFiles.replace(directory, file, encode());
        directory.force();
    }

    ByteBuffer encode() {
        ByteBuffer out = ByteBuffer.allocate(BYTES_MAX);
        out.putLong(MAGIC).put(VERSION).putLong(owner.bits()).putLong(firstKnownBoot);
        out.putShort((short) own.size());
        own.forEach(age -> age.writeTo(out));
        out.putShort((short) sightings.size());
        for (Sighting sighting : sightings) {
            out.putInt(sighting.peer().node().number())
                    .putLong(sighting.peer().incarnation().bits());
            sighting.age().writeTo(out);
        }
        return out.putInt(Crc32c.of(out, 0, out.position())).flip();
    }

    static StoredAges decode(ByteBuffer file) throws IOException {
        int end = file.limit() - Integer.BYTES;
        checkIo(
                file.limit() >= FIXED_BYTES && file.getLong(0) == MAGIC && file.getInt(end) == Crc32c.of(file, 0, end),
                "its checksum is wrong");
        ByteBuffer in = file.slice(Long.BYTES, end - Long.BYTES);
        checkIo(in.get() == VERSION, "its version is unknown to this library");
        try {
            Incarnation owner = new Incarnation(in.getLong());
            long firstKnownBoot = in.getLong();
            List<DirectoryAge> own = new ArrayList<>();
            for (int left = readCount(in, PROCESSES_MAX); left > 0; left--) {
                own.add(DirectoryAge.readFrom(in));
            }
            List<Sighting> sightings = new ArrayList<>();
            for (int left = readCount(in, SIGHTINGS_MAX); left > 0; left--) {
                MemberId peer = new MemberId(new NodeId(in.getInt()), new Incarnation(in.getLong()));
                sightings.add(new Sighting(peer, DirectoryAge.readFrom(in)));
            }
            checkIo(!in.hasRemaining(), "it has surplus bytes");
            return new StoredAges(owner, firstKnownBoot, own, sightings);
        } catch (BufferUnderflowException | IllegalArgumentException malformed) {
            throw new IOException("its content is malformed", malformed);
        }
    }

    private static int readCount(ByteBuffer in, int max) throws IOException {
        int count = Short.toUnsignedInt(in.getShort());
        checkIo(count <= max, "a list is too long");
        return count;
    }
}
