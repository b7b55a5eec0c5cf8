// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.paxos.internal.node.driver.DriverOptions;
import io.paxos.internal.node.work.NodeEnvironment;
import io.paxos.internal.node.work.NodeTicks;
import io.paxos.internal.protocol.ProtocolLimits;
import io.paxos.internal.protocol.StartMode;
import io.paxos.internal.protocol.Timing;
import io.paxos.model.NodeId;
import java.util.List;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class NodeShutdownTest {

    /** With an exhausted heap, any line of the stop thread can throw. Here its missing parts have that effect. */
    @Test
    void theNodeEndsEvenIfTheStopThreadFailsBeforeAndDuringTheShutdown() {
        StopSignal stop = new StopSignal();
        DriverOptions options = DriverOptions.of(Timing.DEFAULT, ProtocolLimits.DEFAULT, 1 << 20, 1 << 20, 30_000);
        var settings = new NodeSettings(null, null, StartMode.FOUND, options, 1, 1, 1, 1, 1);
        var components = new NodeComponents(
                settings,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                NodeEnvironment.alone(new NodeId(1)),
                ThreadSource.OWN,
                null);
        var shutdown = new NodeShutdown("n1", components, stop, null, null, null, null, List.of(), null);
        OutOfMemoryError planted = new OutOfMemoryError("planted");

        LongSupplier iterations = () -> {
            throw planted;
        };

        DedicatedThread.run(
                "stop", new CoreWatchdog(stop, NodeTicks.ALL, 30_000, iterations, () -> {}, shutdown::shutDown), stop);

        assertSame(planted, stop.reason().cause());
        assertEquals(0, stop.endedLatch.getCount());
    }
}
