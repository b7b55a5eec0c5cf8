// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.paxos.transport.netty.internal.guard.TlsHandshakeLimit;
import java.security.NoSuchAlgorithmException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Test;

class HandshakeExecutorTest {

    @Test
    void inputBeforeTheEndOfTheHandshakeIsLimited() throws NoSuchAlgorithmException {
        SSLEngine engine = SSLContext.getDefault().createSSLEngine();
        engine.setUseClientMode(false);
        EmbeddedChannel channel = new EmbeddedChannel();
        HandshakeExecutor handshakes = new HandshakeExecutor("test");
        handshakes.addTls(channel, engine);
        byte[] input = new byte[TlsHandshakeLimit.BYTES_MAX + 1];
        SSLException refusal =
                assertThrows(SSLException.class, () -> channel.writeInbound(Unpooled.wrappedBuffer(input)));
        assertEquals("the handshake is longer than 131072 bytes", refusal.getMessage());
        channel.finishAndReleaseAll();
        handshakes.shutDown();
    }
}
