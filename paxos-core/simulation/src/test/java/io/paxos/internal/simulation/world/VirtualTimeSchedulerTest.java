// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.world;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class VirtualTimeSchedulerTest {

    private record Done(long atMicros, int number) {}

    @Test
    void thingsAreDoneInTheOrderOfTimeThenInWhichTheyWereScheduled() {
        SplittableRandom random = new SplittableRandom(7);
        VirtualTimeScheduler scheduler = new VirtualTimeScheduler(1);
        List<Done> wanted = new ArrayList<>();
        List<Done> done = new ArrayList<>();
        for (int number = 0; number < 5_000; number++) {
            Done each = new Done(random.nextLong(0, 500), number);
            wanted.add(each);
            scheduler.at(each.atMicros, () -> done.add(new Done(scheduler.nowMicros(), each.number)));
        }
        wanted.sort(Comparator.comparingLong(Done::atMicros));
        runAll(scheduler, 1_000);
        assertEquals(wanted, done);
    }

    @Test
    void whatIsDoneMaySchedule() {
        VirtualTimeScheduler scheduler = new VirtualTimeScheduler(1);
        List<String> done = new ArrayList<>();
        scheduler.at(10, () -> {
            done.add("first");
            scheduler.after(0, () -> done.add("now, behind the others"));
            scheduler.at(3, () -> done.add("past, so now"));
            scheduler.after(5, () -> done.add("later"));
        });
        scheduler.at(10, () -> done.add("second"));
        runAll(scheduler, 12);
        assertEquals(List.of("first", "second", "now, behind the others", "past, so now"), done);
        assertEquals(12, scheduler.nowMicros());
        runAll(scheduler, 15);
        assertEquals("later", done.get(4));
        assertFalse(scheduler.runNext(1_000));
        assertEquals(1_000, scheduler.nowMicros());
    }

    private static void runAll(VirtualTimeScheduler scheduler, long untilMicros) {
        boolean ran = true;
        while (ran) {
            ran = scheduler.runNext(untilMicros);
        }
    }
}
