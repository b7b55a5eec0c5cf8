// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.machine.jvm;

import io.paxos.StateMachine;
import io.paxos.internal.simulation.machine.CheckSubject;
import io.paxos.internal.simulation.machine.CommandVariants;
import io.paxos.internal.simulation.machine.DeterminismCheck;
import io.paxos.internal.simulation.machine.GuardedMachine;
import io.paxos.internal.simulation.machine.MachineCallException;
import io.paxos.internal.simulation.machine.MachineOutputs;
import io.paxos.internal.simulation.machine.ScriptedCommand;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds state machine behavior that is stable within a JVM and differs between JVMs, such as the order of
 * {@code Set.of}. Starts several new JVMs, each with a {@link JvmEnvironment}, and applies the same commands in each.
 *
 * <p>Only a difference among the new JVMs fails the check. The caller's JVM can differ from all of them for a harmless
 * reason: the test may have configured the machine through a static field.
 */
public final class OtherJvmCheck {

    private static final String SKIPPED = "dates, locales and hash order were not compared between JVMs: ";
    private static final String OPT_OUT = "withoutOtherJvms() turns off this comparison, and that of locales and dates";
    private static final String CAUSES = "look for hash order (Set.of, Map.of, their copyOf, and hash tables whose keys"
            + " are enums or have no hashCode), clocks, dates, static fields with random values, and defaults of the"
            + " JVM: locale (toUpperCase, String.format), charset (getBytes, new String), time zone and line separator";

    private final CheckSubject<?> subject;
    private final List<ScriptedCommand> commands;
    private final DeterminismCheck inThisJvm;
    private final Class<?> machineClass;
    private final ObjectShape shape;
    private final MachineOutputs localOutputs;

    public OtherJvmCheck(CheckSubject<?> subject, List<ScriptedCommand> commands, DeterminismCheck inThisJvm) {
        this.subject = subject;
        this.inThisJvm = inThisJvm;
        this.commands = commands;
        StateMachine machine = subject.machines().get();
        this.machineClass = machine.getClass();
        this.shape = new ObjectShape(machine);
        this.localOutputs = outputsOf(machine);
    }

    public void run() {
        List<MachineRecipe> recipes = closestRecipes();
        if (recipes.isEmpty()) {
            warn(
                    SKIPPED + "another JVM cannot create " + machineClass.getName() + " as the supplier does",
                    "use a method reference, or a lambda that captures only serializable values, in a package that is"
                            + " open to io.paxos.simulation; "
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
        warn(
                "the supplier or a similar lambda of its class is " + finding,
                "cast the lambda to (Supplier<M> & Serializable) to identify it");
    }

    /** Returns the recipes that best reproduce the user's state machine: same outputs, and most equal fields. */
    private List<MachineRecipe> closestRecipes() {
        TreeMap<Long, List<MachineRecipe>> bySimilarity = new TreeMap<>();
        for (MachineRecipe recipe : MachineRecipe.candidates(subject.machines(), machineClass)) {

            similarityOf(recipe)
                    .ifPresent(similarity -> bySimilarity
                            .computeIfAbsent(similarity, _ -> new ArrayList<>())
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
        GuardedMachine validator = subject.newMachine();
        List<ScriptedCommand> variants = CommandVariants.withOtherLetters(commands, validator);
        try (OtherJvms jvms = new OtherJvms(subject.progress(), subject.isOnDisk())) {
            jvms.prepare(recipe, commands, variants, List.of(subject.machines().getClass(), machineClass));
            return compare(jvms);
        } catch (IOException | MachineCallException failure) {
            warn(SKIPPED + failure, OPT_OUT);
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
                    && localOutputs.differenceInBehavior(outputsOf((StateMachine) machine)) == null;
            return behavesAlike ? OptionalLong.of(similarity) : OptionalLong.empty();
        } catch (IOException | ReflectiveOperationException | RuntimeException | LinkageError unsuitable) {
            return OptionalLong.empty();
        }
    }

    private MachineOutputs outputsOf(StateMachine machine) {
        return MachineOutputs.ofAllMethods(
                OtherJvmMain.guard(subject.stores().adapt(machine), subject.progress()::reportIfDue), commands);
    }

    private @Nullable String compare(OtherJvms jvms) throws IOException, InterruptedException {
        JvmComparison comparison =
                new JvmComparison(localOutputs, jvms.runNext(JvmEnvironment.BASELINE), subject.equalSnapshots());
        for (JvmEnvironment next = comparison.nextEnvironment(); next != null; next = comparison.nextEnvironment()) {
            try {
                comparison.add(next, jvms.runNext(next));
            } catch (MachineCallException failure) {
                comparison.addFailure(next, failure);
            }
        }
        if (comparison.bug() != null) {
            return comparison.bug();
        }
        if (comparison.localDifference != null) {
            warn(
                    "the state machine depends on its environment: instances in this JVM and in a new one "
                            + comparison.localDifference,
                    "look for static configuration, and for the default locale, charset and time zone");
        }
        if (comparison.snapshotDifference() != null) {
            warn(
                    "snapshots differ between JVMs: two instances " + comparison.snapshotDifference(),
                    CAUSES + "; if only the encoding differs, call withSnapshotBytesUnequal()");
        }
        return null;
    }

    /** A clock in the state machine can cause each warning, so that cause is ruled out first. */
    private void warn(String finding, String advice) {
        inThisJvm.compareInAnotherSecond();
        subject.warn(finding, advice);
    }
}
