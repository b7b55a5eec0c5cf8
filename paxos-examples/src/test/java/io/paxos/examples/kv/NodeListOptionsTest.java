// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.Internals;
import io.paxos.NodeBuilder;
import io.paxos.PaxosNode;
import io.paxos.StateMachine;
import io.paxos.examples.cli.OptionTime;
import io.paxos.examples.kv.node.InProcessKvNode;
import io.paxos.model.NodeId;
import io.paxos.transport.InProcessNetwork;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** The spellings of {@code --local-reads} and {@code --clock-error-max}, and lists with unknown nodes. */
class NodeListOptionsTest {
    private static final NodeId SELF = new NodeId(1);

    @TempDir
    Path home;

    private NodeBuilder withLocalReads(String value) {
        NodeBuilder builder = PaxosNode.builder()
                .cluster("lists")
                .node(SELF)
                .voters(SELF)
                .directory(home)
                .formatIfEmpty(true)
                .transport(new InProcessNetwork().transport(SELF))
                .stateMachine(StateMachine.NONE)
                .logRetainedBytes(1 << 20);
        return CommandLine.populateCommand(new LocalReadOptions(), "--local-reads", value)
                .applyTo(builder, SELF);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"ALL | [n1]", "all, | [n1]", "None | []", "n2,n3, | [n2, n3]", "n2 n3 | [n2, n3]"})
    void localReadsAreReadLikeOtherLists(String value, String expected) {
        assertEquals(
                expected, Internals.check(withLocalReads(value)).localReaders().toString());
    }

    @Test
    void theHealthNamesUnknownNodes() {
        try (PaxosNode node =
                withLocalReads("n1,n22").preferredLeaders("n11", "n1").start()) {
            node.awaitReady(InProcessKvNode.TIMEOUT);
            assertEquals(
                    List.of(
                            "localReaders or --local-reads names [n22], which the cluster does not have;"
                                    + " correct the list",
                            "preferredLeaders or --preferred-leaders names [n11], which the cluster does not have;"
                                    + " correct the list"),
                    node.health().reasons().stream()
                            .filter(reason -> reason.contains(" names "))
                            .toList());
        }
    }

    @ParameterizedTest
    @CsvSource({"500us, 500", "0.5ms, 500", "0.0001ms, 1", "10ms, 10000", "0.25s, 250000", "1m, 60000000"})
    void aClockErrorMayBeBelowAMillisecond(String text, long micros) {
        assertEquals(micros, OptionTime.parseMicros("--clock-error-max", text));
    }
}
