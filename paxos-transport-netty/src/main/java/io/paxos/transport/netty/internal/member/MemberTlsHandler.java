// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import io.netty.handler.ssl.SslHandler;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLEngine;

/** A TLS handler that shows whether a record has arrived in part. {@link BacklogDetector} needs that. */
final class MemberTlsHandler extends SslHandler {
    MemberTlsHandler(SSLEngine engine, Executor handshakeExecutor) {
        super(engine, handshakeExecutor);
        setDiscardAfterReads(1); // By default, a busy connection keeps up to 2 MiB of records that it has decrypted.
    }

    /** Call this on the connection's event loop. */
    boolean holdsPartOfARecord() {
        return actualReadableBytes() > 0;
    }
}
