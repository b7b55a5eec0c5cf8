// SPDX-License-Identifier: Apache-2.0
package io.paxos.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.paxos.internal.host.HostCore;
import io.paxos.internal.simulation.Simulator;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Applies the rules of {@link ArchitectureTest} to the simulator, together with the core that it runs. */
class SimulatorArchitectureTest {
    private static JavaClasses library;

    private final LayerRules rules = new LayerRules("io.paxos");

    @BeforeAll
    static void importClasses() {
        library = new ClassFileImporter()
                .withImportOption(new ImportOption.DoNotIncludeTests())
                .withImportOption(location -> !location.contains("-tests.jar"))
                .importPackages("io.paxos");
        assertTrue(library.contain(Simulator.class) && library.contain(HostCore.class), "the classes were not found");
    }

    @Test
    void theSimulatorFollowsTheRulesOfTheLayers() {
        rules.dependenciesPointDownwards().check(library);
        rules.eachLayerUsesOnlyThoseBeforeIt().check(library);
        rules.onlyTheProtocolUsesItsRoles().check(library);
        rules.pureLayersArePure().check(library);
        rules.onlyTheRuntimeHasThreadsAndAClock().check(library);
        rules.hostApplicationsSeeNoTypeOfOurDependencies().check(library);
    }

    @Test
    void realTimeStaysOutOfSimulatedRuns() {
        rules.simulatedRunsUseNoRealTime().check(library);
        rules.simulatedRunsUseOneThread().check(library);
        rules.realTimeNeedsNoThread().check(library);
    }

    /** A second assembly would let the simulator run other code than users do. */
    @Test
    void theSimulatorUsesTheAssembliesOfTheCore() {
        assertEquals(List.of("SimulatedHostProcess"), simulatedCreatorsOf("HostCore"));
        for (String part : ArchitectureTest.PARTS_OF_A_HOST) {
            assertEquals(List.of(), simulatedCreatorsOf(part), part);
        }
        assertEquals(List.of(), simulatedCreatorsOf("Driver"));
    }

    private static List<String> simulatedCreatorsOf(String simpleName) {
        return library.stream()
                .filter(type -> type.isTopLevelClass() && type.getSimpleName().equals(simpleName))
                .findAny()
                .orElseThrow()
                .getConstructorCallsToSelf()
                .stream()
                .filter(call -> call.getOriginOwner().getPackageName().contains(".simulation"))
                .map(call -> call.getOriginOwner().getSimpleName())
                .toList();
    }
}
