// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench.load;

import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;

/** Creates commands of one size: a serial number, followed by incompressible bytes. */
final class Commands {

    private final byte[] filler;
    private final AtomicLong nextSerialNumber = new AtomicLong(System.nanoTime() << Byte.SIZE);

    Commands(int sizeBytes) {
        filler = new byte[sizeBytes];
        new SplittableRandom().nextBytes(filler);
    }

    byte[] newCommand() {
        return filler.clone();
    }

    /** Writes the next serial number into a command. */
    void writeSerialNumber(byte[] command) {
        long number = nextSerialNumber.getAndIncrement();
        for (int i = Math.min(Long.BYTES, command.length) - 1; i >= 0; i--) {
            command[i] = (byte) number;
            number >>>= Byte.SIZE;
        }
    }
}
