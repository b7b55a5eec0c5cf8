// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import static io.paxos.transport.netty.internal.member.Fixtures.CLUSTER;
import static io.paxos.transport.netty.internal.member.Fixtures.FRAME_BYTES_MAX;
import static io.paxos.transport.netty.internal.member.Fixtures.N1;
import static io.paxos.transport.netty.internal.member.Fixtures.N2;
import static io.paxos.transport.netty.internal.member.Fixtures.N3;
import static io.paxos.transport.netty.internal.member.Fixtures.introduction;
import static io.paxos.transport.netty.internal.member.Fixtures.member;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.message.FrameFormat;
import io.paxos.model.ClusterId;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.transport.Introduction;
import io.paxos.transport.netty.internal.member.ControlFrame.Reason;
import io.paxos.transport.netty.internal.member.ControlFrame.Refusal;
import org.junit.jupiter.api.Test;

/** Checks which connections node n1 admits. Its peers are n2 and n3. */
public class PeerRegistryTest {
    private static final long RUN = 77;
    private static final long OTHER_RUN = 78;

    private final PeerRegistry registry = new PeerRegistry(
            HandshakeInfo.of(introduction(1, 1), 1, NodeId.NONE, FRAME_BYTES_MAX), Fixtures.directory());

    private static final class Connection implements PeerRegistry.AdmittedConnection {
        private boolean alive = true;
        private boolean displaced;

        @Override
        public boolean isAlive() {
            return alive;
        }

        @Override
        public String remote() {
            return "/10.0.0.2:4711";
        }

        @Override
        public ConnectionSecurity security() {
            return ConnectionSecurity.PLAIN;
        }

        @Override
        public void displace() {
            displaced = true;
        }
    }

    @Test
    void mismatchedHelloIsRefusedWithItsReason() {
        HandshakeInfo fits = from(member(2), 1, RUN);
        assertRefused(
                Reason.OTHER_CLUSTER,
                "cluster other of n2/2222 is not cluster fixtures of n1/1111",
                HandshakeInfo.of(new Introduction(new ClusterId("other"), member(2), 1), RUN, N1, 1));
        assertRefused(
                Reason.WRONG_NODE,
                "n2/2222 wants n3, but this is n1/1111",
                HandshakeInfo.of(introduction(2, 1), RUN, N3, 1));
        assertRefused(
                Reason.UNKNOWN_NODE,
                "n4/4444 is not among the peers of n1/1111, which are [n2, n3]",
                from(member(4), 1, RUN));
        assertRefused(
                Reason.UNKNOWN_NODE,
                "n1/1111 is not among the peers of n1/1111, which are [n2, n3]",
                from(member(1), 1, RUN));
        assertRefused(
                Reason.OTHER_GROUP,
                "group 6 of n2/2222 is not group 0 of n1/1111",
                new HandshakeInfo(CLUSTER, member(2), 1, RUN, N1, 6, 1, 1, 1, Announcement.NONE));
        assertRefused(
                Reason.WIRE_VERSION,
                "n2/2222 reads frames of versions 98..99, n1/1111 of 7.." + FrameFormat.VERSION_MAX,
                new HandshakeInfo(CLUSTER, member(2), 1, RUN, N1, 0, 98, 99, 1, Announcement.NONE));
        assertNull(registry.admit(fits, new Connection()), "none of these left a trace");
    }

    @Test
    void aPeerOfTheLastReleaseIsWelcome() {
        assertNull(registry.admit(
                new HandshakeInfo(CLUSTER, member(2), 1, RUN, N1, 0, 1, 7, 1, Announcement.NONE), new Connection()));
    }

    @Test
    void anOlderPeerIsRefusedWithTheWayToUpgrade() {
        assertRefused(
                Reason.WIRE_VERSION,
                "n2/2222 runs a version before 0.6.0, which cannot work with n1/1111. Upgrade all nodes to 0.6.0 first,"
                        + " or stop all nodes for the upgrade",
                new HandshakeInfo(CLUSTER, member(2), 1, RUN, N1, 0, 1, 6, 1, Announcement.NONE));
    }

    @Test
    void higherBootWinsAndTheLowerIsRefusedPermanently() {
        Connection first = new Connection();
        Connection second = new Connection();
        assertNull(registry.admit(from(member(2), 4, RUN), first));
        assertNull(registry.admit(from(member(2), 5, OTHER_RUN), second));
        assertTrue(first.displaced);

        String why = "n2/2222 is at /10.0.0.2:4711 with boot 4, but was seen at /10.0.0.2:4711 with boot 5";
        assertRefused(Reason.OLD_BOOT, why, from(member(2), 4, RUN));
        second.alive = false;
        assertRefused(Reason.OLD_BOOT, why, from(member(2), 4, RUN));
        registry.onConnectionClosed(N2, second);
        assertRefused(Reason.OLD_BOOT, why, from(member(2), 4, RUN));
        assertFalse(second.displaced);
    }

    @Test
    void reconnectingProcessReplacesItsOlderConnection() {
        Connection first = new Connection();
        Connection second = new Connection();
        assertNull(registry.admit(from(member(2), 4, RUN), first));
        assertNull(registry.admit(from(member(2), 4, RUN), second));
        assertTrue(first.displaced);

        registry.onConnectionClosed(N2, first);
        assertRefused(
                Reason.SAME_BOOT_TWICE,
                "n2/2222 is at /10.0.0.2:4711 with boot 4, with which another process is connected from /10.0.0.2:4711",
                from(member(2), 4, OTHER_RUN));
    }

    @Test
    void sameBootOfAnotherProcessIsRefusedWhetherTheFirstIsConnectedOrNot() {
        Connection first = new Connection();
        assertNull(registry.admit(from(member(2), 4, RUN), first));
        assertRefused(Reason.SAME_BOOT_TWICE, null, from(member(2), 4, OTHER_RUN));
        first.alive = false;
        assertRefused(Reason.SAME_BOOT_TWICE, null, from(member(2), 4, OTHER_RUN));
        registry.onConnectionClosed(N2, first);
        assertRefused(
                Reason.SAME_BOOT_TWICE,
                "n2/2222 is at /10.0.0.2:4711 with boot 4, with which another process was connected from"
                        + " /10.0.0.2:4711",
                from(member(2), 4, OTHER_RUN));
        assertNull(registry.admit(from(member(2), 4, RUN), new Connection()));
    }

    @Test
    void anotherIncarnationIsAdmittedOnceTheOlderConnectionIsDead() {
        MemberId wiped = new MemberId(N2, new Incarnation(0x9999_0000_0000_0001L));
        Connection first = new Connection();
        assertNull(registry.admit(from(member(2), 4, RUN), first));
        assertRefused(
                Reason.OTHER_INCARNATION,
                "n2/9999 comes from /10.0.0.2:4711 while n2/2222 is connected from /10.0.0.2:4711: two processes run"
                        + " as n2",
                from(wiped, 1, OTHER_RUN));
        first.alive = false;
        assertNull(registry.admit(from(wiped, 1, OTHER_RUN), new Connection()));
        assertTrue(first.displaced);
    }

    @Test
    void peersAreRegisteredIndependently() {
        Connection second = new Connection();
        Connection third = new Connection();
        assertNull(registry.admit(from(member(2), 4, RUN), second));
        assertNull(registry.admit(from(member(3), 1, RUN), third));
        assertFalse(second.displaced);
        registry.onConnectionClosed(N3, second);
        assertRefused(Reason.SAME_BOOT_TWICE, null, from(member(3), 1, OTHER_RUN));
    }

    @Test
    void welcomeMustComeFromTheExpectedPeer() {
        assertNull(registry.verify(from(member(2), 4, RUN), N2, "/10.0.0.9:7001"));
        assertRecognised(
                Reason.WRONG_NODE,
                "wanted n2, but n3/3333 answered",
                registry.verify(from(member(3), 4, RUN), N2, "/10.0.0.9:7001"));
        HandshakeInfo stranger = HandshakeInfo.of(new Introduction(new ClusterId("other"), member(3), 1), RUN, N1, 1);
        assertRecognised(
                Reason.OTHER_CLUSTER,
                "cluster other of n3/3333 is not cluster fixtures of n1/1111",
                registry.verify(stranger, N2, "/10.0.0.9:7001"));

        assertNull(registry.admit(from(member(2), 4, RUN), new Connection()));
        assertRecognised(
                Reason.OLD_BOOT,
                "n2/2222 is at /10.0.0.9:7001 with boot 3, but was seen at /10.0.0.2:4711 with boot 4",
                registry.verify(from(member(2), 3, RUN), N2, "/10.0.0.9:7001"));
        assertNull(registry.verify(from(member(2), 5, OTHER_RUN), N2, "/10.0.0.9:7001"));
    }

    /** The original n2 has connected to n1, but a copy of its directory listens at the address of n2. */
    @Test
    void welcomeOfACopyIsRefused() {
        Connection first = new Connection();
        assertNull(registry.admit(from(member(2), 4, RUN), first));
        assertNull(registry.verify(from(member(2), 4, RUN), N2, "/10.0.0.9:7001"));
        assertRecognised(
                Reason.SAME_BOOT_TWICE,
                "n2/2222 is at /10.0.0.9:7001 with boot 4, with which another process is connected from /10.0.0.2:4711",
                registry.verify(from(member(2), 4, OTHER_RUN), N2, "/10.0.0.9:7001"));
        first.alive = false;
        assertRecognised(
                Reason.SAME_BOOT_TWICE, null, registry.verify(from(member(2), 4, OTHER_RUN), N2, "/10.0.0.9:7001"));
    }

    private static HandshakeInfo from(MemberId member, long boot, long run) {
        return HandshakeInfo.of(new Introduction(CLUSTER, member, boot), run, N1, FRAME_BYTES_MAX);
    }

    private void assertRefused(Reason reason, String text, HandshakeInfo greeting) {
        assertRecognised(reason, text, registry.admit(greeting, new Connection()));
    }

    private static void assertRecognised(Reason reason, String text, Refusal refusal) {
        assertNotNull(refusal);
        assertEquals(reason, refusal.reason());
        if (text != null) {
            assertEquals(text, refusal.text());
        }
    }
}
