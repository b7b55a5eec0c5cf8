// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench.load;

import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;

/** Sends a load's operations. Each command is a serial number, followed by incompressible bytes. */
final class Commands {

    private final Target target;
    private final Operation operation;
    private final byte[] filler;
    private final AtomicLong nextSerialNumber = new AtomicLong(System.nanoTime() << Byte.SIZE);

    Commands(Target target, LoadSpec spec) {
        this.target = target;
        operation = spec.operation();
        filler = new byte[spec.sizeBytes()];
        new SplittableRandom().nextBytes(filler);
    }

    byte[] newCommand() {
        return filler.clone();
    }

    /** Starts the next operation. A write reuses the array, which comes from {@link #newCommand}. */
    void send(byte[] command, Target.Completion completion) {
        if (operation == Operation.READ) {
            target.read(completion);
        } else {
            writeSerialNumber(command);
            target.write(command, completion);
        }
    }

    /** Writes the next serial number into a command. */
    private void writeSerialNumber(byte[] command) {
        long number = nextSerialNumber.getAndIncrement();
        for (int i = Math.min(Long.BYTES, command.length) - 1; i >= 0; i--) {
            command[i] = (byte) number;
            number >>>= Byte.SIZE;
        }
    }
}
