// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.groupbench;

import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.Publication;
import io.aeron.cluster.codecs.CloseReason;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.logbuffer.Header;
import java.nio.ByteOrder;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Keeps the {@link CommandDigest} of its commands, and answers each with their number. */
final class AeronService implements ClusteredService {
    private final UnsafeBuffer answer = new UnsafeBuffer(new byte[Long.BYTES]);
    private volatile CommandDigest digest = CommandDigest.EMPTY;
    private volatile long terms;
    private Cluster cluster;

    CommandDigest digest() {
        return digest;
    }

    long terms() {
        return terms;
    }

    @Override
    public void onStart(Cluster started, Image snapshot) {
        cluster = started;
    }

    @Override
    public void onNewLeadershipTermEvent(
            long term,
            long position,
            long timestamp,
            long termBase,
            int leader,
            int logSession,
            TimeUnit unit,
            int version) {
        terms = term + 1;
    }

    @Override
    public void onSessionMessage(
            ClientSession session, long timestamp, DirectBuffer buffer, int offset, int length, Header header) {
        digest = digest.plus(buffer.getLong(offset, ByteOrder.BIG_ENDIAN));
        answer.putLong(0, digest.count());
        cluster.idleStrategy().reset();
        for (long result = session.offer(answer, 0, Long.BYTES);
                result == Publication.BACK_PRESSURED || result == Publication.ADMIN_ACTION;
                result = session.offer(answer, 0, Long.BYTES)) {
            cluster.idleStrategy().idle();
        }
    }

    @Override
    public void onSessionOpen(ClientSession session, long timestamp) {}

    @Override
    public void onSessionClose(ClientSession session, long timestamp, CloseReason reason) {}

    @Override
    public void onTimerEvent(long correlation, long timestamp) {}

    @Override
    public void onTakeSnapshot(ExclusivePublication publication) {}

    @Override
    public void onRoleChange(Cluster.Role role) {}

    @Override
    public void onTerminate(Cluster terminated) {}
}
