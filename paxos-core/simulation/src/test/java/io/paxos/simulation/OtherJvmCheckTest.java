// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import static io.paxos.simulation.CheckFindingsTest.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.Snapshot;
import io.paxos.StateMachine;
import io.paxos.internal.simulation.workload.CounterWorkload;
import io.paxos.model.Entry;
import java.io.File;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

@Tag("slow")
class OtherJvmCheckTest {

    private static final String FINDING = "not deterministic between JVMs";

    private static String staticSetting = "default";

    private final List<String> warnings = new ArrayList<>();

    private enum Suit {
        CLUBS,
        DIAMONDS,
        HEARTS,
        SPADES
    }

    private record Prefix(String text) {}

    /** Answers every command with its items, in their order. */
    private record Lister(Collection<?> items) implements StateMachine {
        @Override
        public byte[] apply(Entry entry) {
            return bytes(items);
        }
    }

    @Test
    void orderOfSetOfIsFound() {
        assertFails(check(() -> new Lister(Set.of("a", "b")))::assertDeterministic, FINDING, "[a, b]", "[b, a]");
    }

    /** In this JVM, the machine of the test above behaves like one of these two. */
    @Test
    @Tag("thorough")
    void correctMachineIsNotConfusedWithASimilarFaultyOne() {
        boolean isAscending = Set.of("a", "b").iterator().next().equals("a");

        check(isAscending ? () -> new Lister(List.of("a", "b")) : () -> new Lister(List.of("b", "a")))
                .strict()
                .assertDeterministic();
    }

    @Test
    void orderOfEnumKeysIsFoundInALambdaWithCapturedValues() {
        Prefix prefix = new Prefix("suits: ");

        assertFails(
                check(() -> entry -> bytes(prefix.text() + new HashSet<>(List.of(Suit.values()))))::assertDeterministic,
                FINDING,
                "suits: ");
    }

    @Test
    void supplierThatCannotBeRepeatedCausesAWarning(@TempDir Path directory) {
        check(() -> new Lister(List.of(directory)))
                .withClock(new VirtualRealTime())
                .assertDeterministic();

        assertWarns("hash order were not compared between JVMs");
    }

    @Test
    @Tag("thorough")
    void staticConfigurationCausesOnlyAWarning() {
        staticSetting = "set by the test";

        check(() -> new Lister(List.of(staticSetting))).assertDeterministic();

        assertWarns("depends on its environment");
    }

    @Test
    @Tag("thorough")
    void orderThatOnlyTheSnapshotShowsCausesOnlyAWarning() {
        check(() -> new StateMachine() {
                    @Override
                    public byte[] apply(Entry entry) {
                        return new byte[0];
                    }

                    @Override
                    public Snapshot snapshot() {
                        return out -> out.write(bytes(Map.of("a", 1, "b", 2, "c", 3)));
                    }
                })
                .assertDeterministic();

        assertWarns("snapshots differ between JVMs");
    }

    @Test
    @Tag("thorough")
    void orderOfMapOfIsFoundInAProgramThatRunsFromSource(@TempDir Path directory) throws Exception {
        Path source = Files.writeString(directory.resolve("Prices.java"), """
                import io.paxos.simulation.*;
                class Prices {
                    public static void main(String[] arguments) {
                        StateMachineCheck.of(() -> entry -> Menu.text(), new CounterWorkload()).assertGood();
                    }
                }
                class Menu {
                    static byte[] text() { return java.util.Map.of("a", 1, "b", 2, "c", 3).toString().getBytes(); }
                }
                """);
        String libraries = locationOf(StateMachine.class) + File.pathSeparator + locationOf(LoggerFactory.class);
        Path errors = directory.resolve("errors");
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Process process = new ProcessBuilder(java, "-XX:TieredStopAtLevel=1", "-cp", libraries, source.toString())
                .redirectError(errors.toFile())
                .start();
        try {
            assertTrue(process.waitFor(3, TimeUnit.MINUTES));
        } finally {
            process.destroyForcibly();
        }

        assertTrue(Files.readString(errors).contains("AssertionError: " + FINDING), Files.readString(errors));
    }

    private static Path locationOf(Class<?> type) throws URISyntaxException {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
    }

    private StateMachineCheck<StateMachine> check(Supplier<StateMachine> machines) {
        return StateMachineCheck.of(machines, new CounterWorkload()).warningsTo(warnings::add);
    }

    private void assertWarns(String part) {
        assertEquals(1, warnings.size(), warnings::toString);
        assertTrue(warnings.get(0).contains(part), warnings::toString);
    }

    private static byte[] bytes(Object value) {
        return value.toString().getBytes(StandardCharsets.UTF_8);
    }
}
