// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the samples of {@code docs/one-log/retries.md}. */
@Tag("slow")
class RetriesPageTest {
    private static final String PAYER = """
            import io.paxos.model.*;
            import java.util.*;

            public final class Payer {
                Account.State state = new Account.State(100, new TreeMap<>());

                String pay(String id, long cents, long minute) {
                    var entry = new Entry(Position.FIRST, minute * 60_000, new SessionId(1, 1), new byte[0]);
                    var transition = Account.apply(state, new Account.Payment(id, cents), entry);
                    state = transition.state();
                    return transition.result() + " " + state.balance();
                }

                public static List<String> play() {
                    var payer = new Payer();
                    return List.of(payer.pay("a", 30, 0), payer.pay("a", 30, 1), payer.pay("a", 40, 2),
                            payer.pay("b", 80, 3), payer.pay("a", 30, 60), payer.pay("a", 30, 61));
                }
            }
            """;

    @Test
    void theSampleForATimeoutCompiles(@TempDir Path project) throws Exception {
        String sample =
                MarkdownPage.read("docs/one-log/retries.md").codeBlocks("java").get(0);

        SnippetCompiler.compile(List.of("""
                import io.paxos.*;
                import java.time.Duration;

                final class Asker {
                    void send(ReplicatedLog log, byte[] command) throws InterruptedException {
                        %s
                    }
                }
                """.formatted(sample)), project);
    }

    @Test
    void aRepeatedPaymentReturnsItsFirstResultForAnHour(@TempDir Path project) throws Exception {
        String account =
                MarkdownPage.read("docs/one-log/retries.md").codeBlocks("java").get(1);
        SnippetCompiler.compile(List.of(account.replace("public final class", "final class"), PAYER), project);

        try (var loader = SnippetCompiler.loaderOf(project)) {
            assertEquals(
                    List.of("PAID 70", "PAID 70", "ID_REUSED 70", "DECLINED 70", "PAID 70", "PAID 40"),
                    loader.loadClass("Payer").getMethod("play").invoke(null));
        }
    }
}
