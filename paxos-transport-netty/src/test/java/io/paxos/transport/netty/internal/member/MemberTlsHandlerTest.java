// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.paxos.model.ClusterId;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.RawConnection;
import io.paxos.transport.netty.internal.tls.DevelopmentCa;
import java.io.IOException;
import java.nio.file.Path;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MemberTlsHandlerTest {
    private static final int READ_BYTES = 64 << 10;
    private static final int SENT_BYTES = 2 << 20;

    @Test
    void aBusyConnectionDoesNotKeepTheRecordsThatItHasDecrypted(@TempDir Path directory) throws IOException {
        SSLContext context =
                RawConnection.contextOf(DevelopmentCa.create().issue(directory, new ClusterId("test"), new NodeId(1)));
        EmbeddedChannel sender = newEnd(context, true);
        EmbeddedChannel receiver = newEnd(context, false);
        for (int i = 0; i < 3; i++) {
            receiver.writeInbound(takeSent(sender));
            sender.writeInbound(takeSent(receiver));
        }
        sender.writeOutbound(Unpooled.wrappedBuffer(new byte[SENT_BYTES]));
        ByteBuf records = takeSent(sender);

        ByteBuf firstRead = Unpooled.buffer().writeBytes(records, READ_BYTES);
        receiver.pipeline().fireChannelRead(firstRead); // The handler appends the other reads to this one.
        while (records.readableBytes() > READ_BYTES) {
            receiver.pipeline().fireChannelRead(records.readRetainedSlice(READ_BYTES));
        }
        assertTrue(firstRead.capacity() <= 4 * READ_BYTES, firstRead.toString());
        receiver.writeInbound(records);

        assertEquals(
                SENT_BYTES,
                receiver.inboundMessages().stream()
                        .mapToInt(plain -> ((ByteBuf) plain).readableBytes())
                        .sum());
        sender.finishAndReleaseAll();
        receiver.finishAndReleaseAll();
    }

    private static EmbeddedChannel newEnd(SSLContext context, boolean connects) {
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(connects);
        return new EmbeddedChannel(new MemberTlsHandler(engine, Runnable::run));
    }

    private static ByteBuf takeSent(EmbeddedChannel channel) {
        channel.runPendingTasks();
        ByteBuf all = Unpooled.buffer();
        for (ByteBuf next = channel.readOutbound(); next != null; next = channel.readOutbound()) {
            all.writeBytes(next);
            next.release();
        }
        return all;
    }
}
