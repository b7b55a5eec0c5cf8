// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.connect;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.handler.codec.DecoderException;
import java.io.IOException;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FailureTextTest {

    @ParameterizedTest
    @ValueSource(strings = {"certificate expired", "(certificate_unknown) certificate expired"})
    void tlsFailureReadsTheSameOnEveryJdk(String message) {
        assertEquals("certificate expired", FailureText.of(new DecoderException(new SSLHandshakeException(message))));
    }

    @Test
    void otherFailuresKeepTheirPrefix() {
        assertEquals("(disk) full", FailureText.of(new IOException("(disk) full")));
    }
}
