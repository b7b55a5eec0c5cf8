// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.Snapshot;
import io.paxos.StateMachine;
import io.paxos.internal.simulation.SimulationOptions;
import io.paxos.internal.simulation.check.AppendList;
import io.paxos.model.Entry;
import io.paxos.simulation.check.Model;
import java.io.DataInput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks three state machines as a user would. {@code GuestList} is correct. The other two have bugs that
 * ordinary unit tests easily miss.
 */
@Tag("slow")
class GuestListTest {

    private static final SimulationOptions OPTIONS =
            SimulationOptions.DEFAULT.withNodes(3, 5).withLoad(40, 1_000);

    @Test
    void aListInTheOrderOfTheLogIsFine() {
        StateMachineCheck.of(GuestList::new, new GuestListWorkload())
                .withDigest(GuestList::everybody)
                .with(OPTIONS)
                .withSeeds(1, 10)
                .strict()
                .assertGood();
    }

    @Test
    void aMapWhoseOrderDependsOnIdentityHashesIsCaught() {
        AssertionError error = assertThrows(
                AssertionError.class,
                () -> StateMachineCheck.of(HashedGuestList::new, new GuestListWorkload())
                        .withSeeds(1, 10)
                        .assertGood());

        assertTrue(error.getMessage().contains("not deterministic"), error.getMessage());
        assertTrue(error.getMessage().contains("seed 1"), error.getMessage());
    }

    @Test
    void itsReplicasAreSeenToDifferInAClusterToo(@TempDir Path reports) {
        AssertionError error = assertThrows(
                AssertionError.class,
                () -> StateMachineCheck.of(HashedGuestList::new, new GuestListWorkload())
                        .with(OPTIONS)
                        .withSeeds(1, 10)
                        .reportingTo(reports)
                        .assertGoodInClusters());

        assertTrue(error.getMessage().contains("seed"), error.getMessage());
        assertTrue(error.getMessage().contains("| report: " + reports.toAbsolutePath()), error.getMessage());
    }

    @Test
    void aRestoreThatAddsToWhatIsThereIsCaught() {
        AssertionError error = assertThrows(
                AssertionError.class,
                () -> StateMachineCheck.of(AddingGuestList::new, new GuestListWorkload())
                        .assertRestorable());

        assertTrue(error.getMessage().contains("not restorable"), error.getMessage());
        assertTrue(error.getMessage().contains("look for what restore does not replace"), error.getMessage());
    }

    // ---- the state machines ---------------------------------------------------------------------------------

    /** Command 0 returns all guests. Any other number adds that guest. */
    private static class GuestList implements StateMachine {
        private final List<Long> guests = new ArrayList<>();

        @Override
        public Snapshot snapshot() {
            List<Long> now = List.copyOf(guests);
            return out -> {
                out.writeInt(now.size());
                for (long guest : now) {
                    out.writeLong(guest);
                }
            };
        }

        @Override
        public void restore(DataInput in) throws IOException {
            guests.clear();
            add(in);
        }

        final void add(DataInput in) throws IOException {
            for (int left = in.readInt(); left > 0; left--) {
                guests.add(in.readLong());
            }
        }

        @Override
        public void validate(byte[] command) {
            if (command.length != Long.BYTES) {
                throw new IllegalArgumentException("a command is one long");
            }
        }

        @Override
        public byte[] apply(Entry entry) {
            long guest = ByteBuffer.wrap(entry.command()).getLong();
            if (guest == 0) {
                return everybody();
            }
            guests.add(guest);
            return new byte[0];
        }

        byte[] everybody() {
            return bytes(guests);
        }
    }

    /** Has a bug: {@code restore} does not clear the list, so it works only on an empty one. */
    private static final class AddingGuestList extends GuestList {
        @Override
        public void restore(DataInput in) throws IOException {
            add(in);
        }
    }

    /** Has a bug: the map's keys use identity hash codes, so the iteration order differs between replicas. */
    private static final class HashedGuestList implements StateMachine {

        /** Deliberately lacks {@code equals} and {@code hashCode}. */
        private static final class Seat {}

        private final Map<Seat, Long> guests = new HashMap<>();

        @Override
        public byte[] apply(Entry entry) {
            long guest = ByteBuffer.wrap(entry.command()).getLong();
            if (guest == 0) {
                return bytes(guests.values());
            }
            guests.put(new Seat(), guest);
            return new byte[0];
        }
    }

    private static byte[] bytes(Collection<Long> numbers) {
        ByteBuffer bytes = ByteBuffer.allocate(Long.BYTES * numbers.size());
        numbers.forEach(bytes::putLong);
        return bytes.array();
    }

    // ---- the workload ---------------------------------------------------------------------------------------

    private static final class GuestListWorkload
            implements Workload<AppendList.Contents<Long>, AppendList.Input<Long>, AppendList.Output<Long>> {

        @Override
        public StateMachine newStateMachine() {
            return new GuestList();
        }

        @Override
        public AppendList.Input<Long> nextInput(SplittableRandom random, long operation) {
            return random.nextInt(3) == 0 ? new AppendList.Read<>() : new AppendList.Append<>(operation);
        }

        @Override
        public byte[] encode(AppendList.Input<Long> input) {
            long guest = input instanceof AppendList.Append<Long> append ? append.element() : 0;
            return ByteBuffer.allocate(Long.BYTES).putLong(guest).array();
        }

        @Override
        public AppendList.@Nullable Output<Long> decode(AppendList.Input<Long> input, byte[] result) {
            if (input instanceof AppendList.Append<Long>) {
                return null;
            }
            List<Long> everybody = new ArrayList<>();
            ByteBuffer in = ByteBuffer.wrap(result);
            while (in.hasRemaining()) {
                everybody.add(in.getLong());
            }
            return new AppendList.Elements<>(everybody);
        }

        @Override
        public Model<AppendList.Contents<Long>, AppendList.Input<Long>, AppendList.Output<Long>> model() {
            return new AppendList<>();
        }
    }
}
