// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.examples.cli.ProtocolOptions;
import io.paxos.internal.protocol.Timing;
import io.paxos.model.QuorumSystem;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class ProtocolOptionsTest {

    @TempDir
    private Path home;

    @Test
    void absentOptionsKeepTheDefaults() {
        assertEquals(Timing.DEFAULT, parse().timing(Timing.DEFAULT));
        assertEquals(new QuorumSystem.Majority(), parse().quorums(3));
        assertEquals(List.of(), parse().arguments());
    }

    @Test
    void optionsSurviveTheWayToAChildProcess() {
        ProtocolOptions parent = parse("--quorums=4,2", "--heartbeat=200ms", "--election-timeout=2s");
        ProtocolOptions child = parse(parent.arguments().toArray(String[]::new));
        assertEquals(new QuorumSystem.FlexibleSizes(4, 2), child.quorums(5));
        assertEquals(new Timing(200, 2_000, 3_000, 400), child.timing(Timing.DEFAULT));
        assertTrue(child.survivesOneFailure(5));
        assertFalse(child.survivesOneFailure(4));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--quorums=2,1 | must exceed 3 voters",
                "--quorums=4,2 | must each be in 1..3",
                "--quorums=2 | neither majority nor two sizes",
                "--heartbeat=101ms | at least three heartbeats",
                "--heartbeat=0ms | 1ms..1h",
                "--heartbeat=50 | such as 500ms",
                "--election-timeout=149ms | at least three heartbeats",
                "--election-timeout=1s,1s | must exceed the minimum",
                "--election-timeout=1s,2h | 1ms..1h"
            })
    void everyCommandRefusesAnImpossibleValueWithTheRule(String option, String rule) {
        String cluster = "--cluster=n1=127.0.0.1:2,n2=127.0.0.1:3,n3=127.0.0.1:4";
        for (CommandRun run : List.of(
                CommandRun.of("server", "--id=n1", cluster, "--port=1", "--data=" + home, option),
                CommandRun.of("demo", option),
                CommandRun.of("bench", option))) {
            run.assertFailed(2, rule);
            run.assertFailed(2, option.substring(0, option.indexOf('=')) + ": ");
        }
    }

    @Test
    void benchRefusesKillsThatLeaveNoQuorum() {
        CommandRun.of("bench", "--kills=1", "--quorums=3,1").assertFailed(2, "must be below 3");
    }

    private static ProtocolOptions parse(String... arguments) {
        return CommandLine.populateCommand(new ProtocolOptions(), arguments);
    }
}
