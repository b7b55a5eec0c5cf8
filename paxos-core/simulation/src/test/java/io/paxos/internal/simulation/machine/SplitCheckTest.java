// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.machine;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.KeyedDiskStateMachine;
import io.paxos.Snapshot;
import io.paxos.StateMachine;
import io.paxos.model.Entry;
import io.paxos.model.HashSlotRange;
import io.paxos.simulation.StateMachineCheck;
import io.paxos.typed.Codec;
import io.paxos.typed.Codecs;
import io.paxos.typed.KeyedTypedStateMachine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class SplitCheckTest {

    enum Bug {
        NONE,
        OMITS_READ_KEY,
        OMITS_WRITTEN_KEY,
        OMITS_ONLY_KEY,
        KEEPS_TOO_MUCH,
        DROPS_TOO_MUCH,
        STALE_DIGEST,
        RETAIN_CHANGES_CAPTURE,
        FORKS_LAST_FLUSH,
        FORKS_NO_STATE,
        FORK_LINKS_CHANGING_FILE,
        RETAIN_COMMITS,
        RETAIN_IS_FORGOTTEN
    }

    /** Commands are "add KEY", "peek KEY OTHER" and "gift KEY OTHER". Only "add" uses a single key. */
    private static class Accounts extends KeyedTypedStateMachine<String, Long, String, Long> {
        final Bug bug;
        Map<String, Long> balances = new TreeMap<>();
        private long droppedHash;

        Accounts(Bug bug) {
            super(Codecs.of(Codec.STRING, Codec.LONG));
            this.bug = bug;
        }

        @Override
        protected Long execute(String command, Entry entry) {
            String[] words = command.split(" ", -1);
            if (words[0].equals("gift")) {
                balances.merge(words[2], 1L, Long::sum);
                return 0L;
            }
            return words[0].equals("add")
                    ? balances.merge(words[1], 1L, Long::sum)
                    : balances.getOrDefault(words[2], 0L);
        }

        @Override
        protected List<byte[]> keysOf(String command) {
            return bug == Bug.OMITS_ONLY_KEY && command.startsWith("gift")
                    ? List.of()
                    : Stream.of(command.split(" ", -1))
                            .skip(1)
                            .limit(bug == Bug.OMITS_READ_KEY || bug == Bug.OMITS_WRITTEN_KEY ? 1 : 2)
                            .map(Codec.STRING::encode)
                            .toList();
        }

        @Override
        protected List<byte[]> keysOfQuery(String query) {
            return keysOf(query);
        }

        @Override
        public void retain(HashSlotRange range) {
            int before = balances.hashCode();
            balances.keySet()
                    .removeIf(key -> key.equals("k3")
                            ? bug == Bug.DROPS_TOO_MUCH || (bug != Bug.KEEPS_TOO_MUCH && isOutside(range, key))
                            : isOutside(range, key));
            droppedHash += bug == Bug.STALE_DIGEST ? (long) before - balances.hashCode() : 0;
        }

        private static boolean isOutside(HashSlotRange range, String key) {
            return !range.containsKey(Codec.STRING.encode(key));
        }

        @Override
        public OptionalLong digest() {
            return OptionalLong.of(balances.hashCode() + droppedHash);
        }

        @Override
        public Snapshot snapshot() {
            Map<String, Long> captured = bug == Bug.RETAIN_CHANGES_CAPTURE ? balances : new TreeMap<>(balances);
            return out -> {
                out.writeInt(captured.size());
                for (Map.Entry<String, Long> each : captured.entrySet()) {
                    out.writeUTF(each.getKey());
                    out.writeLong(each.getValue());
                }
            };
        }

        @Override
        public void restore(DataInput in) throws IOException {
            balances = new TreeMap<>();
            for (int i = in.readInt(); i > 0; i--) {
                balances.put(in.readUTF(), in.readLong());
            }
        }
    }

    /** Keeps the last commit on the heap, and writes it into one file at each flush. */
    private static final class StoredAccounts extends Accounts implements KeyedDiskStateMachine {
        private final Map<Long, byte[]> metadata = new TreeMap<>();
        private volatile byte[] committed;
        private Path file;
        private boolean ignoresCommits;

        StoredAccounts(Bug bug) {
            super(bug);
        }

        @Override
        public void open(Path directory) throws IOException {
            file = directory.resolve("state");
            committed = Files.exists(file) ? Files.readAllBytes(file) : new byte[2 * Integer.BYTES];
            ignoresCommits = false;
            metadata.clear();
            DataInputStream in = new DataInputStream(new ByteArrayInputStream(committed));
            restore(in);
            for (int i = in.readInt(); i > 0; i--) {
                metadata.put(in.readLong(), in.readNBytes(in.readInt()));
            }
        }

        @Override
        public void commit(Map<Long, byte[]> changes) throws IOException {
            metadata.putAll(changes);
            metadata.values().removeIf(value -> value.length == 0);
            committed = ignoresCommits ? committed : encode(snapshot());
        }

        private byte[] encode(Snapshot state) throws IOException {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            DataOutputStream out = new DataOutputStream(bytes);
            state.writeTo(out);
            out.writeInt(metadata.size());
            for (Map.Entry<Long, byte[]> each : metadata.entrySet()) {
                out.writeLong(each.getKey());
                out.writeInt(each.getValue().length);
                out.write(each.getValue());
            }
            return bytes.toByteArray();
        }

        @Override
        public void retain(HashSlotRange range) {
            super.retain(range);
            ignoresCommits = bug == Bug.RETAIN_IS_FORGOTTEN;
            try {
                committed = bug == Bug.RETAIN_COMMITS ? encode(snapshot()) : committed;
            } catch (IOException impossible) {
                throw new IllegalStateException(impossible);
            }
        }

        @Override
        public byte[] metadata(long key) {
            return metadata.get(key);
        }

        @Override
        public void flush() throws IOException {
            if (bug == Bug.FORK_LINKS_CHANGING_FILE) {
                Files.write(file, committed);
            } else {
                Files.move(Files.write(file.resolveSibling("next"), committed), file, ATOMIC_MOVE);
            }
        }

        @Override
        public void checkpoint(Path emptyDirectory) throws IOException {
            Files.write(emptyDirectory.resolve("state"), committed);
        }

        @Override
        public void fork(Path emptyDirectory) throws IOException {
            Path copy = emptyDirectory.resolve("state");
            switch (bug) {
                case FORKS_LAST_FLUSH -> Files.copy(file, copy);
                case FORKS_NO_STATE -> Files.write(copy, encode(out -> out.writeInt(0)));
                case FORK_LINKS_CHANGING_FILE -> Files.createLink(copy, file);
                default -> checkpoint(emptyDirectory);
            }
        }

        @Override
        public void close() {
            metadata.clear();
        }
    }

    private static StateMachineCheck<StateMachine> checkOf(Supplier<StateMachine> machines, String other) {
        return StateMachineCheck.of(machines, Codec.STRING, random -> {
                    String key = " k" + random.nextInt(12);
                    return other.equals("add") || random.nextInt(4) > 0 ? "add" + key : other + key + " box";
                })
                .strict();
    }

    private static void assertFinds(String pattern, StateMachineCheck<?> check) {
        String message = assertThrows(AssertionError.class, check::assertSplits).getMessage();
        assertTrue(message.matches(pattern + ".*"), message);
    }

    @Test
    void correctMachinesPass() {
        checkOf(() -> new Accounts(Bug.NONE), "add").assertSplits();
        checkOf(() -> new StoredAccounts(Bug.NONE), "add").assertSplits();
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            OMITS_WRITTEN_KEY;      gift; keys omits a key.* drops state that command \\d+, gift k\\d+ box
            OMITS_ONLY_KEY;         gift; keys omits a key.* drops state that command \\d+, gift k\\d+ box
            KEEPS_TOO_MUCH;         add;  retain keeps too much.* command \\d+, add k3
            DROPS_TOO_MUCH;         add;  .*retain drops too much.* command \\d+, add k3
            STALE_DIGEST;           add;  the digest is stale after retain.* command \\d+, add k
            RETAIN_CHANGES_CAPTURE; add;  retain changes a snapshot
            """)
    void wrongKeysOrRetainIsFound(Bug bug, String otherCommand, String pattern) {
        assertFinds(pattern, checkOf(() -> new Accounts(bug), otherCommand));
    }

    @Test
    void readOfAnOmittedKeyIsFoundWithTheCommandThatWroteIt() {
        assertFinds(
                "keys omits a key: .* of command \\d+, peek k\\d+ k0, .* depend on command \\d+, add k0",
                StateMachineCheck.of(
                        () -> new Accounts(Bug.OMITS_READ_KEY),
                        Codec.STRING,
                        random -> String.format(random.nextBoolean() ? "add k%s" : "peek k%s k0", random.nextInt(12))));
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            FORKS_LAST_FLUSH;         fork misses commits: in a fork taken after command 50, add k
            FORKS_NO_STATE;           fork separates state and metadata: in a fork taken after command 50, add k
            FORK_LINKS_CHANGING_FILE; fork shares files with the store: .* command 50, add k
            RETAIN_COMMITS;           retain takes effect without a commit
            RETAIN_IS_FORGOTTEN;      commit does not store the effect of retain
            """)
    void wrongForkOrStoredRetainIsFound(Bug bug, String pattern) {
        assertFinds(pattern, checkOf(() -> new StoredAccounts(bug), "add"));
    }

    @Test
    void keysOfSeveralHashSlotsCauseOneWarning() {
        List<String> warnings = new ArrayList<>();

        checkOf(() -> new Accounts(Bug.NONE), "gift").warningsTo(warnings::add).assertSplits();

        assertEquals(1, warnings.size());
        assertTrue(warnings.get(0).matches("a group refuses command \\d+, gift .*"), warnings::toString);
    }

    @Test
    void machineWithoutKeysCannotBeSplit() {
        assertFinds("the state machine cannot be split", checkOf(() -> entry -> new byte[0], "add"));
    }
}
