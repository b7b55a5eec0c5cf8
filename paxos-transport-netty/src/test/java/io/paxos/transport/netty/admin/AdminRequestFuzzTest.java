// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.paxos.transport.netty.internal.operator.MemberRequest;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.MethodSource;

/** Fuzzes the parser of the admin port. In {@code mvn verify}, Jazzer runs only the seeds. */
class AdminRequestFuzzTest {

    static Stream<byte[]> requests() {
        return Stream.of(
                        "\r\nGET /live?x HTTP/1.1\r\nHost: a\r\n\r\n",
                        "POST /members HTTP/1.1\r\nauthorization: Bearer x\r\nContent-Length: 12\r\n\r\nremove n1 é more",
                        "POST /members HTTP/1.1\r\nContent-Length: 44\r\n\r\nadd n4 [::1]:7 LEARNER QUORUMS 3,2 BASE 1 FORCE",
                        "POST /leader HTTP/1.1\r\nContent-Length: 1\r\nContent-Length: 2\r\n\r\n",
                        "POST / HTTP/1.1\r\nContent-Length: 99999999999999999999\r\n\r\n",
                        "GET https://[::1]:1/ HTTP/1.1\r\nHost: localhost.:80\r\nHost: 127.0.0.1.b\r\n\r\n",
                        "*1\r\n")
                .map(text -> text.getBytes(UTF_8));
    }

    @MethodSource("requests")
    @FuzzTest(maxDuration = "1m")
    void theResultDoesNotDependOnThePieces(byte[] bytes) {
        Object whole = parse(bytes, Math.max(1, bytes.length));

        assertEquals(whole, parse(bytes, 1));
        if (whole instanceof AdminRequest request) {
            try {
                MemberRequest.parse(List.of(request.body().split(" ", -1)));
            } catch (IllegalArgumentException refused) {
                assertFalse(refused instanceof NumberFormatException, refused::toString);
            }
        }
    }

    private static Object parse(byte[] bytes, int pieceBytes) {
        var channel = new EmbeddedChannel();
        AdminRequestDecoder.addTo(channel.pipeline(), new LocalNames("a")::contains, (_, _) -> false);
        for (int from = 0; from < bytes.length; from += pieceBytes) {
            channel.writeInbound(Unpooled.wrappedBuffer(bytes, from, pieceBytes));
        }
        Object result = channel.readInbound();
        channel.finishAndReleaseAll();
        return result == null ? "incomplete" : result;
    }
}
