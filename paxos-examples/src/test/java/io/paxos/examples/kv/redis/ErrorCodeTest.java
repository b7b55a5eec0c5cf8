// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.redis;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.paxos.Outcome;
import io.paxos.PaxosException;
import io.paxos.examples.kv.node.LogErrors;
import io.paxos.internal.node.driver.command.NodeOutcomes;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ErrorCodeTest {

    @ParameterizedTest
    @CsvSource({
        "-TRYAGAIN in any words, TRYAGAIN, true, true",
        "-CLOSING, CLOSING, true, true",
        "-FAILED x, FAILED, true, true",
        "-UNKNOWN x, UNKNOWN, false, true",
        "-LOADING x, LOADING, false, false",
        "-TRYAGAINST x, OTHER, false, false",
        "-ERR TRYAGAIN x, OTHER, false, false",
        "+TRYAGAIN x, OTHER, false, false"
    })
    void onlyTheFirstWordOfAnErrorDecides(String line, ErrorCode code, boolean repeatsAny, boolean repeatsIdempotent) {
        assertEquals(code, ErrorCode.of((line + "\r\n").getBytes(US_ASCII)));
        assertEquals(repeatsAny, code.allowsRepeat(false));
        assertEquals(repeatsIdempotent, code.allowsRepeat(true));
    }

    @Test
    void refusalsOfTheLibraryKeepTheirCodes() {
        assertEquals(
                List.of(ErrorCode.TRYAGAIN, ErrorCode.CLOSING, ErrorCode.FAILED),
                Stream.of(Outcome.Reason.NO_LEADER, Outcome.Reason.CLOSED, Outcome.Reason.FAILED)
                        .map(reason -> ErrorCode.of(replyTo(reason, "any words")))
                        .toList());
        assertSame(LogErrors.REMOVED, replyTo(Outcome.Reason.CLOSED, NodeOutcomes.REMOVED.detail()));
    }

    private static byte[] replyTo(Outcome.Reason reason, String detail) {
        Outcome refused = new Outcome.Refused(reason, detail);
        return LogErrors.replyToWrite(assertThrows(PaxosException.class, refused::resultOrThrow));
    }
}
