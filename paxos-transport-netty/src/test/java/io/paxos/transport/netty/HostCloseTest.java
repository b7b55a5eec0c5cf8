// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty;

import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.paxos.PaxosHost;
import io.paxos.StateMachine;
import io.paxos.model.Entry;
import io.paxos.model.NodeId;
import io.paxos.transport.InProcessNetwork;
import io.paxos.transport.netty.internal.member.Fixtures;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Checks the log of a host. This module has a logger in its tests, unlike the core. */
@Timeout(60)
class HostCloseTest {
    @Test
    void onlyVoterOfItsGroupsClosesWithoutAskingForASuccessor(@TempDir Path directory) {
        Logger logger = (Logger) LoggerFactory.getLogger("io.paxos.internal.node.runtime");
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        try (PaxosHost<StateMachine> host = PaxosHost.<StateMachine>builder(group -> Entry::command)
                .cluster("test")
                .node("n7")
                .hosts("n7")
                .groups(2)
                .replicas(1)
                .directory(directory)
                .formatIfEmpty(true)
                .transport(new InProcessNetwork().transport(new NodeId(7)))
                .start()) {
            host.awaitReady(Duration.ofSeconds(30));
            assertEquals(2, host.groups().size());
        } finally {
            logger.detachAppender(log);
        }
        assertEquals(
                List.of(),
                Fixtures.lines(log).stream()
                        .filter(line -> line.startsWith("n7") && line.contains("cannot transfer"))
                        .toList());
    }
}
