// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty;

import static io.paxos.transport.netty.internal.member.Fixtures.CLUSTER;
import static io.paxos.transport.netty.internal.member.Fixtures.FRAME_BYTES_MAX;
import static io.paxos.transport.netty.internal.member.Fixtures.N1;
import static io.paxos.transport.netty.internal.member.Fixtures.N2;
import static io.paxos.transport.netty.internal.member.Fixtures.N3;
import static io.paxos.transport.netty.internal.member.Fixtures.concat;
import static io.paxos.transport.netty.internal.member.Fixtures.encoded;
import static io.paxos.transport.netty.internal.member.Fixtures.hello;
import static io.paxos.transport.netty.internal.member.Fixtures.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.facade.node.DetailedStatus;
import io.paxos.internal.message.Message;
import io.paxos.internal.message.MessageFrame;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.Value;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.transport.Introduction;
import io.paxos.transport.netty.internal.member.ConnectionSecurity;
import io.paxos.transport.netty.internal.member.ControlFrame;
import io.paxos.transport.netty.internal.member.HandshakeInfo;
import io.paxos.transport.netty.internal.member.NettyExtensions;
import io.paxos.transport.netty.internal.tls.DevelopmentCa;
import io.paxos.transport.netty.internal.tls.TlsCredentials;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Forged hellos in the name of n2 harm a cluster without TLS, and have no effect with it. All nodes are on loopback.
 */
@Tag("slow")
class ForgedHelloTest {
    private static final long HIGH_BOOT = 1_000_000;
    private static final MemberId OTHER_INCARNATION = new MemberId(N2, new Incarnation(77));

    @TempDir
    private Path directory;

    @Test
    void withoutTlsAForgedHelloKeepsARestartingMemberOut() throws Exception {
        try (TlsCluster cluster = new TlsCluster(directory)) {
            cluster.startAll(TlsMode.OFF);
            MemberId n2 = new MemberId(
                    N2, DetailedStatus.of(cluster.node(N2).status()).incarnation());
            stopN2(cluster);
            try (RawConnection forged = RawConnection.to(cluster.port(N1), null)) {
                speakFor(n2, forged, cluster);
                cluster.start(N2, TlsMode.OFF);
                until(
                        "n1 refuses the real n2, which stops",
                        () -> !cluster.node(N2).health().isLive());
                assertFalse(cluster.transport(N2).isReachable(N1));
            }
        }
    }

    @Test
    void theHealthNamesANodeThatRunsTwice() throws Exception {
        try (TlsCluster cluster = new TlsCluster(directory)) {
            cluster.startAll(TlsMode.OFF);
            cluster.awaitConnected();
            try (RawConnection second = RawConnection.to(cluster.port(N1), null)) {
                assertInstanceOf(ControlFrame.Refusal.class, second.exchange(helloOf(OTHER_INCARNATION, 1)));
            }

            String reasons = cluster.node(N1).health().reasons().toString();
            assertTrue(reasons.contains("two processes run as n2"), reasons);
        }
    }

    @Test
    void evenWithoutTlsAVoterDisplacesAForgedIncarnation() throws Exception {
        try (TlsCluster cluster = new TlsCluster(directory)) {
            cluster.startAll(TlsMode.OFF);
            stopN2(cluster);
            try (RawConnection forged = RawConnection.to(cluster.port(N1), null)) {
                assertInstanceOf(ControlFrame.Welcome.class, forged.exchange(helloOf(OTHER_INCARNATION, 1)));
                cluster.start(N2, TlsMode.OFF);
                cluster.awaitConnected();
                assertEquals(
                        0, NettyExtensions.of(cluster.transport(N2)).counters().hellosRefused());
            }
        }
    }

    @Test
    void withoutTlsAForgedHelloStopsAMemberAndSpeaksForIt() throws Exception {
        try (TlsCluster cluster = new TlsCluster(directory)) {
            cluster.startAll(TlsMode.OFF);
            MemberId n2 = new MemberId(
                    N2, DetailedStatus.of(cluster.node(N2).status()).incarnation());

            try (RawConnection forged = RawConnection.to(cluster.port(N1), null)) {
                speakFor(n2, forged, cluster);
                until("the real n2 stops", () -> !cluster.node(N2).health().isLive());
            }
        }
    }

    @Test
    void withTlsTheSameHellosChangeNothing() throws Exception {
        try (TlsCluster cluster = new TlsCluster(directory)) {
            cluster.startAll(TlsMode.REQUIRED);
            MemberId n2 = new MemberId(
                    N2, DetailedStatus.of(cluster.node(N2).status()).incarnation());

            assertRefused(cluster, helloOf(n2, HIGH_BOOT));
            assertRefused(cluster, concat(helloOf(n2, HIGH_BOOT), acceptOf(n2, cluster)));
            assertTrue(cluster.node(N2).health().isLive());
            stopN2(cluster);
            assertRefused(cluster, helloOf(OTHER_INCARNATION, 1));
            assertRefused(cluster, helloOf(n2, HIGH_BOOT));

            cluster.start(N2, TlsMode.REQUIRED);
            cluster.awaitConnected();
            cluster.node(N2).submitAndWait(new byte[Long.BYTES], TlsCluster.TIMEOUT);
            assertEquals(
                    0,
                    NettyExtensions.of(cluster.transport(N2)).counters().hellosRefused(),
                    "n1 remembers no forged hello");
            assertFalse(promisedForgedBallot(cluster, n2));
        }
    }

    /** Once n1 knows the age of n2, a connection without a frame is only tentative, and keeps no process out. */
    private static void speakFor(MemberId n2, RawConnection forged, TlsCluster cluster) throws Exception {
        byte[] helloAndFrame = concat(helloOf(n2, HIGH_BOOT), acceptOf(n2, cluster));
        assertInstanceOf(ControlFrame.Welcome.class, forged.exchange(helloAndFrame));
        until("n1 votes for the forged proposal", () -> promisedForgedBallot(cluster, n2));
    }

    private void assertRefused(TlsCluster cluster, byte[] bytes) throws Exception {
        long accepted = NettyExtensions.of(cluster.transport(N1)).counters().connectionsAccepted();
        TlsFiles n3 = cluster.files.get(N3);
        SSLContext anonymous = SSLContext.getInstance("TLSv1.3");
        anonymous.init(
                null,
                new TrustManager[] {
                    TlsCredentials.load(n3.asSource(), InstantSource.system()).trust()
                },
                null);
        TlsFiles foreign = DevelopmentCa.create().issue(directory.resolve("foreign"), CLUSTER, N2);
        SSLContext otherCa =
                RawConnection.contextOf(new TlsFiles(foreign.certificate(), foreign.privateKey(), n3.trustedCas()));
        for (SSLContext context : Arrays.asList(null, anonymous, otherCa)) {
            try (RawConnection forged = RawConnection.to(cluster.port(N1), context)) {
                assertNull(forged.exchange(bytes));
            }
        }
        try (RawConnection forged = RawConnection.to(cluster.port(N1), RawConnection.contextOf(n3))) {
            assertEquals(new ControlFrame.Refusal(ControlFrame.Reason.ofCode(9), "refused"), forged.exchange(bytes));
            assertNull(forged.exchange(bytes), "the connection is closed");
        }
        assertEquals(
                accepted, NettyExtensions.of(cluster.transport(N1)).counters().connectionsAccepted());
    }

    private static void stopN2(TlsCluster cluster) {
        cluster.node(N2).close();
        until(
                "n2 is disconnected",
                () -> NettyExtensions.of(cluster.transport(N1)).security(N2) == ConnectionSecurity.NOT_CONNECTED);
    }

    private static byte[] helloOf(MemberId claimed, long boot) {
        return hello(HandshakeInfo.of(new Introduction(CLUSTER, claimed, boot), 5, N1, FRAME_BYTES_MAX));
    }

    private static byte[] acceptOf(MemberId claimed, TlsCluster cluster) {
        long openSlot = DetailedStatus.of(cluster.node(N1).status()).knownChosen() + 5;
        Value value = new Batch(0, 0, 1, List.of(Command.noOp())).encode(); // A malformed one could stop n1.
        Message message = new Message.Accept(new Proposal(openSlot, forgedBallot(claimed), value));
        return encoded(new MessageFrame(
                DetailedStatus.of(cluster.node(N1).status()).founding(), 0, claimed, HIGH_BOOT, message));
    }

    private static Ballot forgedBallot(MemberId claimed) {
        return new Ballot(5_000, claimed);
    }

    private static boolean promisedForgedBallot(TlsCluster cluster, MemberId claimed) {
        return DetailedStatus.of(cluster.node(N1).status()).promised().compareTo(forgedBallot(claimed)) >= 0;
    }
}
