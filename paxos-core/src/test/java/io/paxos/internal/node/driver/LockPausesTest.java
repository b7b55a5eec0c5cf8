// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.node.time.CommitClock;
import io.paxos.internal.node.time.ReadTime;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The clock of these tests always shows 0. */
class LockPausesTest {

    private final List<String> submitted = new ArrayList<>();
    private boolean isBusy;
    private final LockPauses pauses = new LockPauses(
            (millis, hashSlots) -> (millis + " " + hashSlots).getBytes(UTF_8),
            payload -> !isBusy && submitted.add(new String(payload, UTF_8)));

    private void read(int millis, List<Integer> hashSlots) {
        pauses.add(new ReadTime(1_000L * millis, true, hashSlots));
        pauses.submitNext(CommitClock.off());
    }

    @Test
    void readsOfKeysPauseOnlyTheirHashSlotsAndShareTheNextCommand() {
        read(50, List.of(7));
        isBusy = true;
        read(100, List.of(9));
        read(10, List.of());
        isBusy = false;
        read(50, List.of(8));
        pauses.submitNext(CommitClock.off());
        pauses.submitNext(CommitClock.off());

        assertEquals(List.of("70 [7]", "30 []", "120 [8, 9]"), submitted);
    }

    @Test
    void aPauseIsBoundedInSizeAndDuration() {
        read(5_000, IntStream.range(0, 129).boxed().toList());

        assertEquals(List.of("1020 []"), submitted);
    }
}
