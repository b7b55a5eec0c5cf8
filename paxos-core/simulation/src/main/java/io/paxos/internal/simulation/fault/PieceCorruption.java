// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.fault;

import io.paxos.internal.message.Message.SnapshotPiece;
import io.paxos.internal.message.MessageFrame;
import io.paxos.internal.model.Value;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * Corrupts outgoing snapshot pieces: it flips a bit, truncates them, or substitutes bytes of another snapshot. This
 * imitates a sender that reads wrong bytes, which frame checksums cannot detect.
 */
public final class PieceCorruption {

    private static final int REMEMBERED_MAX = 256;

    private final SplittableRandom random;

    /** The last piece that was seen at each offset. */
    private final TreeMap<Long, SnapshotPiece> lastPieceByOffset = new TreeMap<>();

    public PieceCorruption(SplittableRandom random) {
        this.random = random;
    }

    /** Returns the frame, or a corrupted copy with the given probability. */
    public MessageFrame maybeCorrupt(MessageFrame frame, int perMille) {
        if (!(frame.message() instanceof SnapshotPiece piece) || piece.piece().length() == 0) {
            return frame;
        }
        SnapshotPiece earlier = lastPieceByOffset.put(piece.offset(), piece);
        if (lastPieceByOffset.size() > REMEMBERED_MAX) {
            lastPieceByOffset.pollFirstEntry();
        }
        if (random.nextInt(1_000) >= perMille) {
            return frame;
        }
        byte[] bytes = piece.piece().bytes().clone();
        int kind = random.nextInt(3);
        if (kind == 0 && earlier != null && !earlier.id().equals(piece.id())) {
            // A piece cannot reach beyond the end of its snapshot.
            long bytesLeft = piece.id().bytes() - piece.offset();
            bytes = Arrays.copyOf(
                    earlier.piece().bytes(), (int) Math.min(earlier.piece().length(), bytesLeft));
        } else if (kind == 1 && bytes.length > 1) {
            bytes = Arrays.copyOf(bytes, random.nextInt(1, bytes.length));
        } else {
            int bit = random.nextInt(8 * bytes.length);
            bytes[bit / 8] ^= (byte) (1 << bit % 8);
        }
        SnapshotPiece altered = new SnapshotPiece(piece.nonce(), piece.id(), piece.offset(), Value.of(bytes));
        return new MessageFrame(frame.founding(), frame.group(), frame.sender(), frame.boot(), altered);
    }
}
