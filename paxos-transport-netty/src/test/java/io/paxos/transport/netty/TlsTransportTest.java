// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty;

import io.paxos.model.NodeId;
import io.paxos.transport.netty.internal.tls.DevelopmentCa;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Runs the transport contract with TLS. */
@Tag("thorough")
class TlsTransportTest extends NettyTransportTest {
    private final DevelopmentCa ca = DevelopmentCa.create();

    @TempDir
    private Path directory;

    TlsTransportTest() throws IOException {}

    @Override
    NettyTransportBuilder configure(NettyTransportBuilder builder, NodeId node) {
        try {
            return builder.tls(ca.issue(directory, introduction(1, 1).cluster(), node))
                    .helloTimeout(Duration.ofSeconds(30));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
