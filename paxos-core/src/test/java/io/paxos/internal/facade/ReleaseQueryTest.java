// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.ReadResult;
import io.paxos.ReplicatedGroups;
import io.paxos.ReplicatedLog;
import java.lang.reflect.Proxy;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Uses stubs, because real groups differ in their releases only for a moment. */
class ReleaseQueryTest {
    private static final String QUERY = "f1505852c47e19a3b05d6e82d9f4371c";

    @ParameterizedTest
    @ValueSource(ints = {1, 64, 65, 100})
    void groupsReportTheirLowestRelease(int laggingGroup) {
        ReplicatedGroups groups = stub(ReplicatedGroups.class, group -> logAt(group.equals(laggingGroup) ? 2 : 3));
        List<Integer> numbers = IntStream.rangeClosed(1, 100).boxed().toList();

        assertEquals(
                2,
                ReleaseQuery.lowestOf(group -> groups.log(group)::query, numbers)
                        .join());
    }

    @Test
    void theQueryAndItsAnswerKeepTheirFormat() {
        HexFormat hex = HexFormat.of();

        assertEquals(QUERY, hex.formatHex(ReleaseQuery.query()));
        assertEquals(QUERY + "00000007", hex.formatHex(ReleaseQuery.answerOf(7)));
        assertEquals(7, ReleaseQuery.releaseIn(hex.parseHex(QUERY + "00000007")));
    }

    @Test
    void aDemandAndTheRequestToRepeatItKeepTheirFormat() {
        HexFormat hex = HexFormat.of();

        assertEquals(QUERY + "00000003", hex.formatHex(ReleaseQuery.demandOf(3)));
        assertEquals(3, ReleaseQuery.demandIn(hex.parseHex(QUERY + "00000003")));
        assertEquals(QUERY, hex.formatHex(ReleaseQuery.undecided()));
    }

    private static ReplicatedLog logAt(int release) {
        Object answer = CompletableFuture.completedFuture(
                new ReadResult<>(ReleaseQuery.answerOf(release), 1, Optional.empty()));
        return stub(ReplicatedLog.class, level -> answer);
    }

    private static <T> T stub(Class<T> type, Function<Object, Object> byFirstArgument) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> byFirstArgument.apply(arguments[0])));
    }
}
