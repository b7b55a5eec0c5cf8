// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.journal.MemoryStorage;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SnapshotFileTest {

    private static final int MEBIBYTE = 1 << 20;

    private final List<Integer> stepsAtMebibytes = new ArrayList<>();
    private int mebibytes;

    @Test
    void writerTakesLargeStepsUntilTheJournalIsBusy() throws SnapshotException {
        WriteThrottle throttle = new WriteThrottle() {
            @Override
            public void stepDone() {
                stepsAtMebibytes.add(mebibytes);
            }

            @Override
            public boolean isIdle() {
                return mebibytes < 19;
            }
        };
        try (SnapshotFile file = SnapshotFile.create(new MemoryStorage(), "copy", MEBIBYTE, throttle)) {
            for (mebibytes = 1; mebibytes <= 20; mebibytes++) {
                file.write(ByteBuffer.allocate(MEBIBYTE), 0);
            }
        }
        assertEquals(List.of(16, 19, 20), stepsAtMebibytes);
    }
}
