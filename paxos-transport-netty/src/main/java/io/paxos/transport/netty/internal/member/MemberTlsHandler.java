// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslHandler;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLEngine;

/** Netty's TLS handler, tuned for the JDK's engine and for the large writes between members. */
final class MemberTlsHandler extends SslHandler {
    MemberTlsHandler(SSLEngine engine, Executor handshakeExecutor) {
        super(engine, handshakeExecutor);
        setCumulator(MemberTlsHandler::mergeOnHeap);
        setWrapDataSize(0); // SlicedWrites has joined the small writes already.
    }

    /**
     * The JDK decrypts an array in one call, but a direct buffer in steps of 512 bytes. The new buffer also omits the
     * decrypted records, of which a busy connection would otherwise keep up to 2 MiB.
     */
    private static ByteBuf mergeOnHeap(ByteBufAllocator allocator, ByteBuf collected, ByteBuf in) {
        try {
            ByteBuf merged = allocator.heapBuffer(collected.readableBytes() + in.readableBytes());
            merged.writeBytes(collected).writeBytes(in);
            collected.release();
            return merged;
        } finally {
            in.release();
        }
    }

    /** Serves {@link BacklogDetector}. Call this on the connection's event loop. */
    boolean holdsPartOfARecord() {
        return actualReadableBytes() > 0;
    }
}
