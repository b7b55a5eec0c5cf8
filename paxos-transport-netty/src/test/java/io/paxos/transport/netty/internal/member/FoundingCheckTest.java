// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.model.FoundingId;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.internal.member.ControlFrame.Reason;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

public class FoundingCheckTest {
    private static final Affiliation PRODUCTION = new Affiliation(new FoundingId(1, 1), false);
    private static final Affiliation STAGING = new Affiliation(new FoundingId(2, 2), false);
    private static final Optional<Reason> ADMITTED = Optional.empty();

    private final AtomicLong nanos = new AtomicLong();
    private final PeerDirectory directory = Fixtures.directory();
    private final FoundingCheck check = new FoundingCheck(directory, TransportLimits.DEFAULT, nanos::get);

    @Test
    public void aNewNodeAdmitsOnlyAClusterThatItHasReached() {
        assertEquals(Optional.of(Reason.NOT_CONFIRMED), answerTo(2, STAGING));
        assertEquals(ADMITTED, answerTo(2, Affiliation.NONE));

        check.onReached(hello(3, STAGING));

        assertEquals(List.of(), check.problems());
        assertEquals(ADMITTED, answerTo(2, STAGING));
        assertEquals(Optional.of(Reason.NOT_CONFIRMED), answerTo(2, PRODUCTION));
    }

    @Test
    void aPeerThatWasReachedBeforeItsFoundingConfirmsIt() {
        check.onReached(hello(2, Affiliation.NONE));

        assertEquals(Optional.of(Reason.NOT_CONFIRMED), answerTo(3, STAGING));
        assertEquals(ADMITTED, answerTo(2, STAGING));
        assertEquals(ADMITTED, answerTo(3, STAGING));
    }

    @Test
    void aNewNodeWithoutPeersAdmitsTheClusterThatConnects() {
        var lone =
                new FoundingCheck(new PeerDirectory(Fixtures.N1, Map.of(), true), TransportLimits.DEFAULT, nanos::get);

        assertEquals(Optional.empty(), Optional.ofNullable(lone.refusalOf(hello(2, STAGING), "10.0.0.2")));
    }

    @Test
    public void twoFoundingsRefuseEachOther() {
        directory.affiliate(PRODUCTION);
        assertEquals(Optional.of(Reason.OTHER_FOUNDING), answerTo(2, STAGING));
        assertEquals(ADMITTED, answerTo(2, PRODUCTION));
        assertEquals(ADMITTED, answerTo(2, Affiliation.NONE));
    }

    @Test
    void theNodeLearnsOnceOfEachRefusedPeerAndOfNoUnknownNode() {
        directory.affiliate(PRODUCTION);
        var _ = answerTo(2, STAGING);
        var _ = answerTo(9, STAGING);
        check.onRefusal(new NodeId(3), "10.0.0.3:7101", new ControlFrame.Refusal(Reason.OTHER_FOUNDING, ""));

        assertEquals(Set.of(new NodeId(2), new NodeId(3)), check.takeOtherFoundings());
        assertEquals(Set.of(), check.takeOtherFoundings());
    }

    @Test
    void theHealthForgetsANodeThatNoLongerConnects() {
        directory.affiliate(PRODUCTION);
        var _ = answerTo(2, STAGING);
        assertEquals(
                List.of("n2 at 10.0.0.2 belongs to another cluster of this name, with the founding "
                        + STAGING.founding() + ". It is refused; correct its list of peers. If nodes without their"
                        + " disks have created one of the clusters, stop those, and mount their disks"),
                check.problems());

        nanos.addAndGet(Duration.ofSeconds(7).toNanos());

        assertEquals(List.of(), check.problems());
    }

    @Test
    void aHelloCarriesTheAffiliation() {
        for (Affiliation each : List.of(
                PRODUCTION, new Affiliation(FoundingId.NONE, true), new Affiliation(STAGING.founding(), true))) {
            var hello = new ControlFrame.Hello(hello(2, each));
            assertEquals(hello, ControlCodec.decode(ByteBuffer.wrap(ControlCodec.encode(hello))));
        }
    }

    private Optional<Reason> answerTo(int node, Affiliation affiliation) {
        return Optional.ofNullable(check.refusalOf(hello(node, affiliation), "10.0.0." + node))
                .map(ControlFrame.Refusal::reason);
    }

    private static HandshakeInfo hello(int node, Affiliation affiliation) {
        return Fixtures.greeting(node, 1)
                .addressedTo(Fixtures.N1, new Announcement(Announcement.SenderStatus.UNSTATED, null, affiliation));
    }
}
