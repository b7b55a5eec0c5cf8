// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.paxos.simulation.StateMachineCheck;
import io.paxos.typed.Codec;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDB;

/** Runs {@link StateMachineCheck} on the state machine of {@code --store disk}. */
class DiskKvCheckTest {

    private static final List<String> COMMANDS = List.of(
            "SET KEY v",
            "SET KEY 7 PX 5000",
            "MSET KEY 1 other 2",
            "APPEND KEY 1",
            "INCR KEY",
            "GETDEL KEY",
            "PEXPIRE KEY 20000",
            "PERSIST KEY",
            "PTTL KEY",
            "GET KEY",
            "DBSIZE",
            "KEYS *",
            "SCAN 0");
    private static final StateMachineCheck<DiskKvStateMachine> CHECK = StateMachineCheck.of(
                    DiskKvCheckTest::newMachine, Codec.BYTES, DiskKvCheckTest::nextCommand)
            .strict();

    @BeforeAll
    static void loadLibrary(@TempDir Path home) throws Exception {
        RocksLibrary.load(home);
    }

    @Test
    void survivesCrashes() {
        CHECK.assertRecovers();
    }

    @Test
    @Tag("thorough")
    void passesTheWholeCheck() {
        CHECK.withSeeds(1, 10).assertGood();
    }

    private static DiskKvStateMachine newMachine() {
        RocksDB.loadLibrary(); // for the other JVMs of the check
        return new DiskKvStateMachine(8 << 20);
    }

    private static byte[] nextCommand(SplittableRandom random) {
        String line = COMMANDS.get(random.nextInt(COMMANDS.size()));
        return ParsedCommands.parse(line.replace(" KEY", " k" + random.nextInt(8)))
                .encode();
    }
}
