// SPDX-License-Identifier: Apache-2.0
package io.paxos.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;

/** The architecture rules. They apply to the library's root package, and to the fixtures that violate them. */
final class LayerRules {
    private final LayerTable layers;

    LayerRules(String root) {
        this.layers = new LayerTable(root);
    }

    ArchRule dependenciesPointDownwards() {
        return classes()
                .that(areIn("the library", Set.of()))
                .should(layers.followTheTable())
                .allowEmptyShould(true);
    }

    ArchRule eachLayerUsesOnlyThoseBeforeIt() {
        return classes().that(areIn("the library", Set.of())).should(layers.useNoHigherLayer());
    }

    ArchRule onlyTheProtocolUsesItsRoles() {
        return classes().that(areIn("the library", Set.of())).should(layers.leaveTheRolesToTheProtocol());
    }

    ArchRule pureLayersArePure() {
        return classes()
                .that(areIn("a pure layer", LayerTable.PURE))
                .should(BannedApis.useNone(
                        BannedApis.THREADS,
                        BannedApis.CLOCKS,
                        BannedApis.FILES,
                        BannedApis.SOCKETS,
                        BannedApis.LOGGERS,
                        BannedApis.GLOBAL_RANDOMNESS,
                        BannedApis.HASH_ORDER,
                        BannedApis.PROCESS))
                .allowEmptyShould(true);
    }

    ArchRule driverUsesNoThreadClockOrIo() {
        return classes()
                .that(areIn(
                        "a node or host without threads",
                        LayerTable.names("node.work node.driver node.apply group host host.link")))
                .should(BannedApis.useNone(
                        BannedApis.THREADS_BUT_FUTURES,
                        BannedApis.CLOCKS,
                        BannedApis.FILES,
                        BannedApis.SOCKETS,
                        BannedApis.GLOBAL_RANDOMNESS,
                        BannedApis.PROCESS))
                .allowEmptyShould(true);
    }

    ArchRule onlyTheRuntimeHasThreadsAndAClock() {
        return classes()
                .that(areOutside(
                        "the runtime",
                        LayerTable.names(
                                "node.runtime host.runtime tables.runtime node.callback simulation.wallclock testing")))
                .should(BannedApis.useNone(BannedApis.NEW_THREADS, BannedApis.CLOCKS))
                .allowEmptyShould(true);
    }

    /** Only the parts of {@code StateMachineCheck} that are outside a simulated run may use real time. */
    ArchRule simulatedRunsUseNoRealTime() {
        return noClasses()
                .that(areOutside("wallclock", Set.of("simulation.wallclock")))
                .and()
                .haveNameNotMatching(
                        ".*\\.(StateMachineCheck|Check(Settings|Progress)|ClockShiftAgent|OtherJvm(s|Main))(\\$.*)?")
                .should()
                .dependOnClassesThat(areIn("wallclock", Set.of("simulation.wallclock")));
    }

    /** Only the check of a store's {@code flush} and {@code checkpoint} has a second thread. */
    ArchRule simulatedRunsUseOneThread() {
        return noClasses()
                .that(areIn("simulation", Set.of("simulation")))
                .and()
                .doNotHaveSimpleName("StoreUnderTest")
                .should()
                .dependOnClassesThat(areIn("callback", Set.of("node.callback")));
    }

    ArchRule realTimeNeedsNoThread() {
        return classes()
                .that(areIn("wallclock", Set.of("simulation.wallclock")))
                .should(BannedApis.useNone(BannedApis.NEW_THREADS));
    }

    ArchRule hostApplicationsSeeNoTypeOfOurDependencies() {
        return classes()
                .that(areIn("the root package", Set.of(LayerTable.API)))
                .should(mentionNoDependencyInSignatures())
                .allowEmptyShould(true);
    }

    private DescribedPredicate<JavaClass> areIn(String name, Set<String> some) {
        return DescribedPredicate.describe(
                "are in " + name, type -> some.isEmpty() ? layers.contains(type) : layers.isIn(type, some));
    }

    private DescribedPredicate<JavaClass> areOutside(String name, Set<String> excluded) {
        return DescribedPredicate.describe(
                "are outside " + name, type -> layers.contains(type) && !layers.isIn(type, excluded));
    }

    private static ArchCondition<JavaClass> mentionNoDependencyInSignatures() {
        return new ArchCondition<>("mention no type of slf4j, Netty or another dependency in a public signature") {
            @Override
            public void check(JavaClass type, ConditionEvents events) {
                if (!isVisible(type.getModifiers())) {
                    return;
                }
                Set<JavaClass> supertypes = new HashSet<>(type.getAllRawInterfaces());
                supertypes.addAll(type.getAllRawSuperclasses());
                for (String name : foreign(supertypes)) {
                    events.add(SimpleConditionEvent.violated(type, type.getName() + " extends " + name));
                }
                for (JavaMember member : type.getMembers()) {
                    if (isVisible(member.getModifiers())) {
                        for (String name : foreign(typesOf(member))) {
                            events.add(
                                    SimpleConditionEvent.violated(member, member.getFullName() + " mentions " + name));
                        }
                    }
                }
            }
        };
    }

    private static boolean isVisible(Set<JavaModifier> modifiers) {
        return modifiers.contains(JavaModifier.PUBLIC) || modifiers.contains(JavaModifier.PROTECTED);
    }

    private static Set<JavaClass> typesOf(JavaMember member) {
        Set<JavaClass> types = new HashSet<>();
        if (member instanceof JavaField field) {
            types.addAll(field.getAllInvolvedRawTypes());
        }
        if (member instanceof JavaCodeUnit unit) {
            types.addAll(unit.getAllInvolvedRawTypes());
            unit.getThrowsClause().forEach(thrown -> types.add(thrown.getRawType()));
        }
        return types;
    }

    /** Returns the sorted names of the types that belong neither to the JDK nor to this library. */
    private static Set<String> foreign(Set<JavaClass> types) {
        Set<String> names = new TreeSet<>();
        for (JavaClass type : types) {
            String name = type.getBaseComponentType().getName();
            if (!type.getBaseComponentType().isPrimitive()
                    && !name.startsWith("java.")
                    && !name.startsWith("io.paxos.")) {
                names.add(name);
            }
        }
        return names;
    }
}
