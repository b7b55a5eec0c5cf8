// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.paxos.internal.message.Message;
import io.paxos.internal.message.MessageFrame;
import io.paxos.model.FoundingId;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import org.junit.jupiter.api.Test;

class FrameRouterTest {
    private static final FoundingId OWN = new FoundingId(1, 1);
    private static final FoundingId OTHER = new FoundingId(2, 2);
    private static final Message ANY_MESSAGE = new Message.ProgressRequest(1);

    private final FrameRouter<String> router = new FrameRouter<>();

    private static MessageFrame frame(int group, FoundingId founding, Message message) {
        return new MessageFrame(founding, group, new MemberId(new NodeId(2), new Incarnation(5)), 1, message);
    }

    @Test
    void aFrameReachesOnlyTheReplicaOfItsGroup() {
        router.add(1, OWN, "first");
        router.add(2, OWN, "second");
        assertEquals("first", router.receiverOf(frame(1, OWN, ANY_MESSAGE)));
        assertEquals("second", router.receiverOf(frame(2, OWN, ANY_MESSAGE)));
        assertNull(router.receiverOf(frame(3, OWN, ANY_MESSAGE)));
    }

    @Test
    void aReplicaReceivesOnlyItsOwnFounding() {
        router.add(1, OWN, "replica");
        assertNull(router.receiverOf(frame(1, OTHER, ANY_MESSAGE)));
        assertNull(router.receiverOf(frame(1, OTHER, new Message.FollowRequest(OTHER))));
        assertNull(router.receiverOf(frame(1, FoundingId.NONE, ANY_MESSAGE)));
        assertEquals(
                "replica", router.receiverOf(frame(1, FoundingId.NONE, new Message.FollowRequest(FoundingId.NONE))));
    }

    @Test
    void aReplicaThatEndsLateDoesNotRemoveItsSuccessor() {
        router.add(1, OWN, "old");
        router.add(1, OWN, "new");
        router.remove(1, "old");
        assertEquals("new", router.receiverOf(frame(1, OWN, ANY_MESSAGE)));
        router.remove(1, "new");
        assertNull(router.receiverOf(frame(1, OWN, ANY_MESSAGE)));
    }
}
