// SPDX-License-Identifier: Apache-2.0
package io.paxos.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.EvaluationResult;
import io.paxos.architecture.fixture.ShowsALogger;
import io.paxos.architecture.fixture.ValidClass;
import io.paxos.architecture.fixture.node.driver.KnowsTooMuch;
import io.paxos.architecture.fixture.node.runtime.Engine;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Shows that each rule detects a class that violates it. */
class LayerRulesTest {
    private static final String FIXTURE = "io.paxos.architecture.fixture";

    private final LayerRules rules = new LayerRules(FIXTURE);

    @Test
    void nothingButTheRootTouchesTheRuntime() {
        assertEquals(
                List.of("protocol must not use node.runtime"),
                reasons(
                        rules.dependenciesPointDownwards(),
                        io.paxos.architecture.fixture.protocol.TouchesTheRuntime.class));
        assertEquals(
                List.of("simulation must not use node.runtime"),
                reasons(
                        rules.dependenciesPointDownwards(),
                        io.paxos.architecture.fixture.simulation.TouchesTheRuntime.class));
        assertEquals(List.of(), reasons(rules.dependenciesPointDownwards(), ValidClass.class));
    }

    @Test
    void oneLogMustUseNeitherItsGroupNorTheApi() {
        assertEquals(
                Set.of("node must not use group", "node must not use (root)"),
                Set.copyOf(reasons(rules.eachLayerUsesOnlyThoseBeforeIt(), KnowsTooMuch.class)));
        assertEquals(List.of(), reasons(rules.eachLayerUsesOnlyThoseBeforeIt(), ValidClass.class));
    }

    @Test
    void theDriverMustNotReachIntoARoleOfTheProtocol() {
        assertEquals(
                List.of("node.driver must not use protocol.acceptor"),
                reasons(rules.onlyTheProtocolUsesItsRoles(), KnowsTooMuch.class));
    }

    @Test
    void dependencyInATypeArgumentIsDetected() {
        assertEquals(
                List.of("journal must not use protocol"),
                reasons(
                        rules.dependenciesPointDownwards(),
                        io.paxos.architecture.fixture.journal.TouchesTheProtocol.class));
    }

    @Test
    void modelMustNotUseThePublicApi() {
        assertEquals(
                List.of("model must not use (root)"),
                reasons(rules.dependenciesPointDownwards(), io.paxos.architecture.fixture.model.TouchesTheRoot.class));
    }

    @Test
    void layerOutsideTheTableIsRefused() {
        EvaluationResult result =
                evaluate(rules.dependenciesPointDownwards(), io.paxos.architecture.fixture.elsewhere.InNoLayer.class);
        assertEquals(
                List.of(FIXTURE + ".elsewhere.InNoLayer is in the package elsewhere, which is not in the table"),
                result.getFailureReport().getDetails());
    }

    @Test
    void everyBannedApiIsDetectedInPureLayers() throws ClassNotFoundException {
        assertEachMethodIsRefused(rules.pureLayersArePure(), FIXTURE + ".protocol.EveryBannedWord");
        assertEachMethodIsRefused(rules.pureLayersArePure(), FIXTURE + ".node.client.ReadsTheClock");
    }

    @Test
    void pureLayersMayUseSeedsAndOrderedCollections() throws ClassNotFoundException {
        assertAccepted(rules.pureLayersArePure(), Class.forName(FIXTURE + ".protocol.SeeminglyBanned"));
    }

    @Test
    void everyBannedApiIsDetectedInTheDriver() throws ClassNotFoundException {
        assertEachMethodIsRefused(rules.driverUsesNoThreadClockOrIo(), FIXTURE + ".node.driver.EveryBannedWord");
    }

    @Test
    void theDriverMayHandOutFutures() throws ClassNotFoundException {
        assertAccepted(rules.driverUsesNoThreadClockOrIo(), Class.forName(FIXTURE + ".node.driver.HandsOutFutures"));
    }

    @Test
    void threadsAndClocksOutsideTheRuntimeAreSeen() throws ClassNotFoundException {
        assertEachMethodIsRefused(rules.onlyTheRuntimeHasThreadsAndAClock(), FIXTURE + ".transport.MakesThreads");
    }

    @Test
    void theRuntimeMayMakeThreadsAndReadTheClock() {
        assertAccepted(rules.onlyTheRuntimeHasThreadsAndAClock(), Engine.class);
    }

    @Test
    void aLoggerInAPublicSignatureIsSeenAndAHiddenOneIsNot() {
        List<String> details = evaluate(rules.hostApplicationsSeeNoTypeOfOurDependencies(), ShowsALogger.class)
                .getFailureReport()
                .getDetails();
        String type = FIXTURE + ".ShowsALogger";
        assertEquals(
                new TreeSet<>(Set.of(
                        type + " extends org.slf4j.Marker",
                        type + ".inAField mentions org.slf4j.Logger",
                        type + ".asAResult() mentions org.slf4j.Logger",
                        type + ".asAParameter(java.util.List) mentions org.slf4j.Logger")),
                new TreeSet<>(details));
        assertAccepted(rules.hostApplicationsSeeNoTypeOfOurDependencies(), ValidClass.class);
    }

    /** Returns the distinct texts before the colon of the violations. */
    private static List<String> reasons(ArchRule rule, Class<?> type) {
        return evaluate(rule, type).getFailureReport().getDetails().stream()
                .map(detail -> detail.substring(0, detail.indexOf(':')))
                .distinct()
                .toList();
    }

    private static void assertEachMethodIsRefused(ArchRule rule, String name) throws ClassNotFoundException {
        Class<?> type = Class.forName(name);
        List<String> details = evaluate(rule, type).getFailureReport().getDetails();
        Set<String> undetected = new TreeSet<>();
        for (Method method : type.getDeclaredMethods()) {
            if (!method.isSynthetic()
                    && details.stream().noneMatch(detail -> detail.contains(name + "." + method.getName() + "("))) {
                undetected.add(method.getName());
            }
        }
        assertEquals(
                Set.of(),
                undetected,
                () -> "methods that break the rule unnoticed; noticed were:\n" + String.join("\n", details));
        assertFalse(details.isEmpty());
    }

    private static void assertAccepted(ArchRule rule, Class<?> type) {
        EvaluationResult result = evaluate(rule, type);
        assertTrue(
                !result.hasViolation(),
                () -> String.join("\n", result.getFailureReport().getDetails()));
    }

    private static EvaluationResult evaluate(ArchRule rule, Class<?> type) {
        return rule.evaluate(new ClassFileImporter().importClasses(type));
    }
}
