// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import io.paxos.internal.model.Command;
import io.paxos.model.SessionId;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;

/**
 * Records which process has opened the session of each node, to detect directories that were restored from a copy. A
 * node counts its starts in its directory, and the count is its <em>boot</em> number. At each start it submits an
 * <em>opening</em>, the command that opens its session.
 *
 * <p>Suppose an operator copies C's directory after boot 1. C runs boot 2, and the operator restores the copy. C then
 * runs boot 2 again, and would mistake the results of the earlier boot 2 for its own. Each process therefore puts a
 * random <em>process id</em> into its opening, and stops if it finds another id for its boot.
 *
 * <p>Library versions without process ids stay compatible. The ids never affect which commands are applied. A snapshot
 * stores them after the session table, and those versions ignore the extra bytes.
 *
 * <p>Used only by the applying thread.
 */
public final class NodeProcesses {

    /** No opening of the boot is known. */
    public static final long UNKNOWN = 0;

    /** Matches no process: the opening had no id, or several processes opened the same boot. */
    static final long NO_MATCH = -1;

    private static final int FORMAT_LEVEL = 1;

    private record Opener(long boot, long processId) {}

    private final Map<SessionId, Opener> openers = new TreeMap<>();

    /** Returns the payload of the opening of a process. The id is positive. */
    public static byte[] openingPayloadOf(long processId) {
        return ByteBuffer.allocate(Long.BYTES).putLong(processId).array();
    }

    /**
     * Records the opening of a node's session. This includes an opening that the session table skips as a duplicate,
     * because it may come from a second process.
     */
    void onOpening(Command opening) {
        long processId = opening.payload().length < Long.BYTES
                ? NO_MATCH
                : ByteBuffer.wrap(opening.payload()).getLong();
        Opener known = openers.get(opening.session());
        if (known == null || opening.boot() > known.boot()) {
            openers.put(opening.session(), new Opener(opening.boot(), processId));
        } else if (opening.boot() == known.boot() && processId != known.processId()) {
            openers.put(opening.session(), new Opener(known.boot(), NO_MATCH));
        }
    }

    /** Returns the id of the process that opened this boot, {@link #UNKNOWN} or {@link #NO_MATCH}. */
    long processOf(SessionId session, long boot) {
        Opener known = openers.get(session);
        return known != null && known.boot() == boot ? known.processId() : UNKNOWN;
    }

    void writeTo(DataOutput out) throws IOException {
        out.writeByte(FORMAT_LEVEL);
        out.writeInt(openers.size());
        for (Map.Entry<SessionId, Opener> entry : openers.entrySet()) {
            out.writeLong(entry.getKey().owner());
            out.writeLong(entry.getKey().tag());
            out.writeLong(entry.getValue().boot());
            out.writeLong(entry.getValue().processId());
        }
    }

    /**
     * Reads the output of {@link #writeTo}. If the section is missing or has another format version, all ids are
     * unknown.
     */
    static NodeProcesses readFrom(DataInputStream in) throws IOException {
        NodeProcesses processes = new NodeProcesses();
        int count = in.read() == FORMAT_LEVEL ? in.readInt() : 0;
        for (int i = 0; i < count; i++) {
            processes.openers.put(
                    new SessionId(in.readLong(), in.readLong()), new Opener(in.readLong(), in.readLong()));
        }
        return processes;
    }
}
