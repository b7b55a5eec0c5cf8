// SPDX-License-Identifier: Apache-2.0
package io.paxos.journal;

import io.paxos.storage.StorageIo;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;

/** The incomplete last block of an idle log. It consists mostly of similar headers, and a host keeps thousands. */
final class CompressedBlock {
    private final byte[] compressed;

    CompressedBlock(byte[] block) {
        Deflater deflater = new Deflater(Deflater.BEST_SPEED);
        try {
            deflater.setInput(block);
            deflater.finish();
            byte[] output = new byte[2 * StorageIo.BLOCK_BYTES];
            this.compressed = Arrays.copyOf(output, deflater.deflate(output));
        } finally {
            deflater.end();
        }
    }

    void copyTo(ByteBuffer target) {
        Inflater inflater = new Inflater();
        try {
            inflater.setInput(compressed);
            inflater.inflate(target);
            if (!inflater.finished()) {
                throw new DataFormatException("it ends too early");
            }
        } catch (DataFormatException damaged) {
            throw new IllegalStateException("the last block of the log is damaged in memory", damaged);
        } finally {
            inflater.end();
        }
    }
}
