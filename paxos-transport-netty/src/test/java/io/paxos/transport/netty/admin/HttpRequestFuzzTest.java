// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.netty.buffer.Unpooled;
import io.paxos.transport.netty.internal.operator.MemberRequest;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.MethodSource;

/** Fuzzes the parser of the admin port. In {@code mvn verify}, Jazzer runs only the seeds. */
class HttpRequestFuzzTest {

    static Stream<byte[]> requests() {
        return Stream.of(
                        "\r\nGET /live?x HTTP/1.1\r\nHost: a\r\n\r\n",
                        "POST /members HTTP/1.1\nauthorization: Bearer x\nContent-Length: 12\n\nremove n1 é more",
                        "POST /members HTTP/1.1\nContent-Length: 44\n\nadd n4 [::1]:7 LEARNER QUORUMS 3,2 BASE 1 FORCE",
                        "POST /leader HTTP/1.1\r\nContent-Length: 1\r\nContent-Length: 2\r\n\r\n",
                        "POST / HTTP/1.1\r\nContent-Length: 99999999999999999999\r\n\r\n",
                        "*1\r\n")
                .map(text -> text.getBytes(UTF_8));
    }

    @MethodSource("requests")
    @FuzzTest(maxDuration = "1m")
    void theResultDoesNotDependOnThePieces(byte[] bytes) {
        Object whole = parse(bytes, Math.max(1, bytes.length));

        assertEquals(whole, parse(bytes, 1));
        if (whole instanceof HttpRequest request) {
            try {
                MemberRequest.parse(List.of(request.body().split(" ", -1)));
            } catch (IllegalArgumentException refused) {
                assertFalse(refused instanceof NumberFormatException, refused::toString);
            }
        }
    }

    private static Object parse(byte[] bytes, int pieceBytes) {
        HttpRequestParser parser = new HttpRequestParser();
        try {
            for (int from = 0; from < bytes.length; from += pieceBytes) {
                HttpRequest request = parser.add(Unpooled.wrappedBuffer(bytes, from, pieceBytes));
                if (request != null) {
                    return request;
                }
            }
            return "incomplete";
        } catch (HttpRequestParser.BadRequestException bad) {
            return bad.reply();
        }
    }
}
