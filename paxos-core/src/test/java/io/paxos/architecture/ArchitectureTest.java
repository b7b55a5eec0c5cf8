// SPDX-License-Identifier: Apache-2.0
package io.paxos.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.paxos.HostBuilder;
import io.paxos.NodeBuilder;
import io.paxos.PaxosHost;
import io.paxos.PaxosNode;
import io.paxos.internal.facade.host.LocalHost;
import io.paxos.internal.facade.node.LocalNode;
import io.paxos.internal.host.HostCore;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.node.driver.Driver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Checks the main code against {@link LayerTable} and {@link BannedApis}.
 */
class ArchitectureTest {
    static final List<String> PARTS_OF_A_HOST =
            List.of("HostAgent", "HostLinks", "HostTicks", "HostLimits", "HostJournals", "TickGate");

    private static JavaClasses library;

    private final LayerRules rules = new LayerRules("io.paxos");

    @BeforeAll
    static void importClasses() {
        library = new ClassFileImporter()
                .withImportOption(new ImportOption.DoNotIncludeTests())
                .importPackages("io.paxos");
        assertTrue(library.contain(Ballot.class), "the classes were not found");
    }

    @Test
    void dependenciesPointDownwards() {
        rules.dependenciesPointDownwards().check(library);
    }

    @Test
    void eachOfTheFiveLayersUsesOnlyThoseBeforeIt() {
        rules.eachLayerUsesOnlyThoseBeforeIt().check(library);
    }

    /** A builder must name the implementation of its interface, which closes a circle. It must stay that small. */
    @Test
    void theCircleOfAServerHoldsOnlyItsBuilderAndItsHandle() throws IOException {
        ClassGraph graph = new ClassGraph(library, Path.of("src", "main", "java"));
        assertEquals(
                Set.of("PaxosNode", "NodeBuilder", "NodeSetup", "NodeAwareStateMachine", "LocalNode"),
                simpleNames(graph.tiedTo(PaxosNode.class.getName())));
        assertEquals(
                Set.of("PaxosHost", "HostBuilder", "HostSetup", "LocalHost"),
                simpleNames(graph.tiedTo(PaxosHost.class.getName())));
    }

    private static Set<String> simpleNames(Set<String> names) {
        return names.stream()
                .map(name -> name.substring(name.lastIndexOf('.') + 1))
                .collect(Collectors.toSet());
    }

    @Test
    void withoutTheCallOfEachBuilderNoTypeOfTheApiIsInACircleWithTheFacade() throws IOException {
        ClassGraph graph = new ClassGraph(library, Path.of("src", "main", "java"));
        graph.ignore(NodeBuilder.class, LocalNode.class);
        graph.ignore(HostBuilder.class, LocalHost.class);
        assertEquals(
                List.of(),
                topLevelTypes()
                        .filter(type -> type.getPackageName().equals("io.paxos"))
                        .map(type ->
                                graph.circleOf(type.getName(), name -> name.startsWith("io.paxos.internal.facade.")))
                        .filter(circle -> !circle.isEmpty())
                        .toList());
    }

    @Test
    void onlyTheProtocolUsesTheProposerTheAcceptorAndTheLearner() {
        rules.onlyTheProtocolUsesItsRoles().check(library);
    }

    @Test
    void theRootPackageHoldsOnlyTheApi() {
        assertEquals(
                Set.of("HostSetup", "NodeSetup"),
                topLevelTypes()
                        .filter(type -> type.getPackageName().equals("io.paxos"))
                        .filter(type -> !type.getModifiers().contains(JavaModifier.PUBLIC))
                        .map(JavaClass::getSimpleName)
                        .collect(Collectors.toSet()));
    }

    private static Stream<JavaClass> topLevelTypes() {
        return library.stream()
                .filter(type -> type.isTopLevelClass() && !type.getSimpleName().equals("package-info"));
    }

    /** A second assembly would let the simulator run other code than users do. */
    @Test
    void oneClassAssemblesTheDriver() {
        assertEquals(List.of("NodeCore"), creatorsOf(Driver.class.getSimpleName()));
    }

    @Test
    void oneClassAssemblesAHost() {
        for (String part : PARTS_OF_A_HOST) {
            assertEquals(List.of("HostCore"), creatorsOf(part), part);
        }
        assertEquals(List.of("HostAssembly"), creatorsOf(HostCore.class.getSimpleName()));
    }

    private static JavaClass named(String simpleName) {
        return topLevelTypes()
                .filter(type -> type.getSimpleName().equals(simpleName))
                .findAny()
                .orElseThrow();
    }

    private static List<String> creatorsOf(String type) {
        return named(type).getConstructorCallsToSelf().stream()
                .map(call -> call.getOriginOwner().getSimpleName())
                .sorted()
                .toList();
    }

    /** Another kind of state must need only a policy, a keeper, and one more case in each of the two classes. */
    @Test
    void twoClassesChooseBetweenMemoryAndStore() {
        assertEquals(Set.of("StatePolicy", "WitnessPolicy"), usersOf("MemoryPolicy")); // its subclass
        assertEquals(Set.of("StatePolicy"), usersOf("WitnessPolicy"));
        assertEquals(Set.of("StatePolicy"), usersOf("StorePolicy"));
        assertEquals(Set.of("NodeWorkers"), usersOf("MemoryKeeper"));
        assertEquals(Set.of("NodeWorkers"), usersOf("StoreKeeper"));
        assertEquals(Set.of("NodeWorkers", "StoreKeeper"), usersOf("DiskApplication"));
        assertEquals(Set.of("StatePolicy"), callersOf("SnapshotPorts", "stateKind"));
        assertEquals(Set.of("IterationOutput"), callersOf("StateKeeper", "kind"));
        assertEquals(Set.of("TaskApplier"), callersOf("StateKeeper", "diskState"));
        assertEquals(Set.of(), callersOf("TaskApplier", "diskState"));
    }

    private static Set<String> usersOf(String type) {
        return inDriverOrNode(named(type).getDirectDependenciesToSelf().stream().map(Dependency::getOriginClass));
    }

    private static Set<String> callersOf(String type, String method) {
        return inDriverOrNode(
                named(type).getMethod(method).getAccessesToSelf().stream().map(JavaAccess::getOriginOwner));
    }

    private static Set<String> inDriverOrNode(Stream<JavaClass> classes) {
        return classes.filter(JavaClass.Predicates.resideInAnyPackage("..node.driver..", "..node.work"))
                .map(JavaClass::getSimpleName)
                .collect(Collectors.toSet());
    }

    @Test
    void eachOptionalDependencyIsUsedByOneLayer() {
        Map.of(
                        "io.micrometer..",
                        "micrometer",
                        "io.opentelemetry..",
                        "opentelemetry",
                        "java.sql..",
                        "sqlite",
                        "org.sqlite..",
                        "sqlite",
                        "tools.jackson..",
                        "internal.json",
                        "com.fasterxml..",
                        "internal.json",
                        "org.rocksdb..",
                        "internal.store.rocksdb")
                .forEach((dependency, layer) -> noClasses()
                        .that()
                        .resideOutsideOfPackage("io.paxos." + layer)
                        .should()
                        .dependOnClassesThat()
                        .resideInAPackage(dependency)
                        .check(library));
    }

    @Test
    void pureLayersUseNoBannedApi() {
        rules.pureLayersArePure().check(library);
    }

    @Test
    void theDriverHasNoThreadClockFileOrSocket() {
        rules.driverUsesNoThreadClockOrIo().check(library);
    }

    @Test
    void onlyTheRuntimeMakesThreadsAndReadsTheClock() {
        rules.onlyTheRuntimeHasThreadsAndAClock().check(library);
    }

    @Test
    void hostApplicationsSeeNoTypeOfOurDependencies() {
        rules.hostApplicationsSeeNoTypeOfOurDependencies().check(library);
    }

    /**
     * An interrupt closes the file channel that the thread is using, and the failed write stops the node. A thread may
     * only restore its own interrupt status.
     */
    @Test
    void noCodeInterruptsAnotherThread() throws IOException {
        Pattern interrupt = Pattern.compile("(?<!Thread\\.currentThread\\(\\))\\.interrupt\\(\\)|\\.shutdownNow\\(");
        try (Stream<Path> sources = Files.walk(Path.of("src", "main", "java"))) {
            List<Path> files =
                    sources.filter(file -> file.toString().endsWith(".java")).toList();
            assertTrue(files.size() > 100, "the sources were not found");
            for (Path file : files) {
                assertFalse(interrupt.matcher(Files.readString(file)).find(), () -> file + " interrupts a thread");
            }
        }
    }

    /** Rewording a message must not change behaviour. Only the operating system's errors have no other form. */
    @Test
    void noCodeDecidesByTheTextOfAMessage() throws IOException {
        String text = "(getMessage|detail|reasons?|text)\\(\\)";
        String search = "\\.(contains|startsWith|endsWith|equals|indexOf|matches|matcher)\\(";
        Pattern decision = Pattern.compile(text + "\\)?" + search + "\"|" + search + "[\\w.(]*getMessage\\(\\)");
        assertEquals(
                List.of(),
                SourceSites.find(decision).stream()
                        .map(SourceSites.Site::method)
                        .filter(method -> !method.startsWith("FailureText."))
                        .toList());
    }

    /** A direct call can leave channels open. See {@code EventLoops.shutDown}. */
    @Test
    void oneMethodShutsEventLoopsDown() throws IOException {
        assertEquals(
                List.of("EventLoops.shutDown"),
                SourceSites.find(Pattern.compile("shutdownGracefully")).stream()
                        .map(SourceSites.Site::method)
                        .toList());
    }
}
