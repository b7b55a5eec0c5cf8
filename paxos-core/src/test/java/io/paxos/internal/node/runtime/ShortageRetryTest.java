// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.paxos.internal.storage.ResourceShortageException;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class ShortageRetryTest {

    private final IOException shortage = new ResourceShortageException(new IOException("Too many open files"));

    private final StopSignal stop = new StopSignal();
    private int attempts;

    @Test
    void readIsRepeatedUntilItsFileOpens() throws IOException {
        ShortageRetry.run(stop, () -> {
            if (++attempts < 3) {
                throw attempts == 1 ? shortage : new IOException("snapshot", shortage);
            }
        });
        assertEquals(3, attempts);
    }

    @Test
    void stopEndsTheWait() throws IOException {
        ShortageRetry.run(stop, () -> {
            attempts++;
            stop.close();
            throw shortage;
        });
        assertEquals(1, attempts);
    }

    @Test
    void otherFailuresAreThrown() {
        assertThrows(
                IOException.class,
                () -> ShortageRetry.run(stop, () -> {
                    throw new IOException("bad sector");
                }));
    }
}
