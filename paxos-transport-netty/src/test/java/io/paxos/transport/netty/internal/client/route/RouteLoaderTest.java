// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client.route;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.EpochList;
import io.paxos.model.NodeId;
import io.paxos.model.SessionId;
import io.paxos.transport.netty.internal.wire.ClientMessage.Routes;
import io.paxos.transport.netty.internal.wire.HostRoute;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The placement has many elections, while its revision stays the same. The loader sends no request here. */
class RouteLoaderTest {
    private static final Command WRITE = new Command(Command.Kind.COMMAND, new SessionId(0, 1), 1, 2, 0, new byte[1]);

    private final RouteLoader loader = new RouteLoader(null, 0);

    /** Receives the routes of a placement in which each slot has begun an epoch. */
    private void receiveRoutesAt(int lastSlot) {
        EpochList epochs = EpochList.EMPTY;
        for (int slot = 1; slot <= lastSlot; slot++) {
            epochs = epochs.after(slot, new Batch(0, 0, 0, List.of(slot % 2 == 0 ? WRITE : Command.noOp())));
        }
        var routes = new Routes(1, 0, List.of(new HostRoute(new NodeId(1), null)), List.of());
        var _ = loader.onRoutes(routes.withEpochs(lastSlot, epochs));
    }

    @Test
    void aConnectedClientFollowsManyElections() {
        for (int slot = 1; slot < 4 * EpochList.EPOCHS_MAX; slot += 3) {
            receiveRoutesAt(slot);
            assertNull(loader.loss());
        }
    }

    @Test
    void aPlacementThatHasDroppedTheSeenEpochIsRefusedUntilAVolumeShowsIt() {
        receiveRoutesAt(2);

        for (int poll = 0; poll < 2; poll++) {
            loader.onConnected();
            receiveRoutesAt(2 + EpochList.EPOCHS_MAX);
            String loss = String.valueOf(loader.loss());
            assertTrue(loss.contains("cannot check") && loss.contains("its placement has had too many"), loss);
        }
        receiveRoutesAt(1 + EpochList.EPOCHS_MAX);

        assertNull(loader.loss());
    }
}
