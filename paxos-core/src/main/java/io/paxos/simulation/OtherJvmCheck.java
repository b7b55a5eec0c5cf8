// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import io.paxos.StateMachine;
import io.paxos.simulation.MachineOutputs.Source;
import io.paxos.simulation.OtherJvmMain.ReplayResult;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds state machine behavior that is stable within a JVM and differs between JVMs, such as the order of
 * {@code Set.of}. Starts several new JVMs, and applies the same commands in each.
 *
 * <p>Only a difference among the new JVMs fails the check. The caller's JVM can differ from all of them for a harmless
 * reason: the test may have configured the machine through a static field.
 */
final class OtherJvmCheck {

    private static final int JVMS_MIN = 3;
    private static final int JVMS_MAX = 16;

    /**
     * The minimum number of JVMs to start if the first one disagrees with the caller's JVM. With fewer, the new JVMs
     * could agree with each other by chance.
     */
    private static final int JVMS_ON_MISMATCH_MIN = 8;

    private static final String SKIPPED = "hash order was not compared between JVMs: ";
    private static final String OPT_OUT = "withoutOtherJvms() turns this comparison off";
    private static final String CAUSES = "look for hash order (Set.of, Map.of, their copyOf, and hash tables whose keys"
            + " are enums or have no hashCode), clocks, and static fields with random values";

    private final CheckSubject<?> subject;
    private final List<ScriptedCommand> commands;
    private final Class<?> machineClass;
    private final ObjectShape shape;
    private final MachineOutputs localOutputs;

    OtherJvmCheck(CheckSubject<?> subject, List<ScriptedCommand> commands) {
        this.subject = subject;
        this.commands = commands;
        StateMachine machine = subject.machines().get();
        this.machineClass = machine.getClass();
        this.shape = new ObjectShape(machine);
        this.localOutputs = OtherJvmMain.outputsOf(machine, commands);
    }

    void run() {
        List<MachineRecipe> recipes = closestRecipes();
        if (recipes.isEmpty()) {
            subject.warn(
                    SKIPPED + "another JVM cannot create " + machineClass.getName() + " as the supplier does",
                    "use a lambda that captures only serializable values, in a package that is open to io.paxos; "
                            + OPT_OUT);
            return;
        }
        String difference = differenceBetweenJvms(recipes.get(0));
        if (difference == null) {
            return;
        }
        String finding = "not deterministic between JVMs: two fresh instances " + difference;
        if (recipes.stream().skip(1).allMatch(recipe -> differenceBetweenJvms(recipe) != null)) {
            throw subject.failure(finding, CAUSES);
        }
        subject.warn(
                "the supplier or a similar lambda of its class is " + finding,
                "cast the lambda to (Supplier<M> & Serializable) to identify it");
    }

    /** Returns the recipes that best reproduce the user's state machine: same outputs, and most equal fields. */
    private List<MachineRecipe> closestRecipes() {
        TreeMap<Long, List<MachineRecipe>> bySimilarity = new TreeMap<>();
        for (MachineRecipe recipe : MachineRecipe.candidates(subject.machines(), machineClass)) {

            similarityOf(recipe).ifPresent(similarity -> bySimilarity
                    .computeIfAbsent(similarity, unused -> new ArrayList<>())
                    .add(recipe));
        }
        if (!bySimilarity.isEmpty()) {
            return bySimilarity.lastEntry().getValue();
        }
        MachineRecipe fallback = MachineRecipe.constructorOf(machineClass);
        return similarityOf(fallback).isPresent() ? List.of(fallback) : List.of();
    }

    /**
     * Describes how the outputs of the new JVMs differ, or returns null if they agree. If the JVMs cannot run, warns
     * and returns null.
     */
    private @Nullable String differenceBetweenJvms(MachineRecipe recipe) {
        try (OtherJvms jvms = new OtherJvms()) {
            jvms.prepare(recipe, commands, List.of(subject.machines().getClass(), machineClass));
            return compare(jvms);
        } catch (IOException failure) {
            subject.warn(SKIPPED + failure, OPT_OUT);
            return null;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("the check was interrupted", e);
        }
    }

    /**
     * Counts the equal fields of the recipe's state machine and the user's. The result is empty if the recipe cannot be
     * serialized, or if the two machines behave differently.
     */
    private OptionalLong similarityOf(MachineRecipe recipe) {
        try {
            OtherJvmMain.serialize(recipe);
            Object machine = recipe.create(subject.machines().getClass().getClassLoader());
            long similarity = shape.similarity(new ObjectShape(machine));
            boolean behavesAlike = machine.getClass() == machineClass
                    && localOutputs.differenceInBehavior(OtherJvmMain.outputsOf((StateMachine) machine, commands))
                            == null;
            return behavesAlike ? OptionalLong.of(similarity) : OptionalLong.empty();
        } catch (IOException | ReflectiveOperationException | RuntimeException | LinkageError unsuitable) {
            return OptionalLong.empty();
        }
    }

    private @Nullable String compare(OtherJvms jvms) throws IOException, InterruptedException {
        List<ReplayResult> results = new ArrayList<>(jvms.runNext());
        MachineOutputs first = results.get(0).outputs();
        String mismatch = localOutputs.differenceInBehavior(first);
        int jvmsMin = mismatch == null ? JVMS_MIN : JVMS_ON_MISMATCH_MIN;
        for (int count = 1; ; count++) {
            String difference = firstDifference(results, first::differenceInBehavior);
            if (difference != null) {
                return difference;
            }
            if (count == JVMS_MAX || (count >= jvmsMin && coversAllOrders(results, mismatch == null))) {
                break;
            }
            results.addAll(jvms.runNext());
        }
        if (mismatch != null) {
            subject.warn(
                    "the state machine depends on its environment: instances in this JVM and in a new one " + mismatch,
                    "look for static configuration, and for the default locale, charset and time zone");
        }
        String snapshotDifference = firstDifference(results, other -> first.difference(other, Source.SNAPSHOT));
        if (snapshotDifference != null && subject.equalSnapshots()) {
            // Only a warning: a snapshot of Map.copyOf(state) has another order in each JVM and restores correctly.
            subject.warn(
                    "snapshots differ between JVMs: two instances " + snapshotDifference,
                    CAUSES + "; if only the encoding differs, call withSnapshotBytesUnequal()");
        }
        return null;
    }

    /**
     * Returns whether the JVMs so far have shown enough variety in hash order. That is the case once each two-element
     * collection of {@link OtherJvmMain#probeOrders} has appeared in both iteration orders.
     */
    private static boolean coversAllOrders(List<ReplayResult> results, boolean countsThisJvm) {
        List<String> localOrders = OtherJvmMain.probeOrders();
        Set<String> seen = new HashSet<>(countsThisJvm ? localOrders : List.of());
        results.forEach(result -> seen.addAll(result.probeOrders()));
        return seen.size() == 2 * localOrders.size();
    }

    private static @Nullable String firstDifference(
            List<ReplayResult> results, Function<MachineOutputs, @Nullable String> comparison) {
        return results.stream()
                .map(ReplayResult::outputs)
                .map(comparison)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }
}
