// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation;

import io.paxos.internal.base.AllowedRange;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * States for each {@link FaultClass} whether it is on, off, or <em>drawn</em>. A drawn class is on in some runs,
 * depending on their random seed. Immutable.
 *
 * <p>No plan destroys more nodes than the cluster can lose: enough remain to elect a leader and to commit. The nodes
 * that are not destroyed restart when the faults end.
 */
public final class FaultPlan {

    private enum Choice {
        OFF,
        DRAWN,
        ON
    }

    private final Map<FaultClass, Choice> choices;
    private final int lossPerMille;
    private final List<Split> splits;

    private FaultPlan(Map<FaultClass, Choice> choices, int lossPerMille, List<Split> splits) {
        this.choices = choices;
        this.lossPerMille = lossPerMille;
        this.splits = List.copyOf(splits);
    }

    /** Returns a plan in which the seed decides on each {@linkplain FaultClass#isSurvivable survivable} class. */
    public static FaultPlan drawn() {
        Map<FaultClass, Choice> choices = new EnumMap<>(FaultClass.class);
        for (FaultClass each : FaultClass.values()) {
            choices.put(each, each.isSurvivable() ? Choice.DRAWN : Choice.OFF);
        }
        return new FaultPlan(choices, 0, List.of());
    }

    /** Returns a plan without faults. */
    public static FaultPlan none() {
        return only();
    }

    /** Returns a plan in which exactly these classes are on. */
    public static FaultPlan only(FaultClass... on) {
        FaultPlan plan = new FaultPlan(new EnumMap<>(FaultClass.class), 0, List.of());
        for (FaultClass each : on) {
            plan = plan.with(each);
        }
        return plan;
    }

    /** Returns a copy with this class on in every run. */
    public FaultPlan with(FaultClass on) {
        return withChoice(on, Choice.ON);
    }

    /** Returns a copy with this class off in every run. */
    public FaultPlan without(FaultClass off) {
        return withChoice(off, Choice.OFF);
    }

    /** Returns a copy in which the seed decides on this class. */
    public FaultPlan withDrawn(FaultClass drawn) {
        return withChoice(drawn, Choice.DRAWN);
    }

    private FaultPlan withChoice(FaultClass fault, Choice choice) {
        Map<FaultClass, Choice> copy = new EnumMap<>(FaultClass.class);
        copy.putAll(choices);
        copy.put(fault, choice);
        return new FaultPlan(copy, lossPerMille, splits);
    }

    /**
     * Returns a copy with a fixed loss rate, which replaces the random one of {@link FaultClass#LOSS}.
     *
     * @param perMille lost frames per thousand, 0 to 1,000
     * @throws IllegalArgumentException if it is out of range
     */
    public FaultPlan withLoss(int perMille) {
        AllowedRange.require("lossPerMille", perMille, 0, 1_000);
        return new FaultPlan(without(FaultClass.LOSS).choices, perMille, splits);
    }

    /** Returns a copy with exactly these scheduled partitions. Fault classes can add random ones. */
    public FaultPlan withSplits(List<Split> planned) {
        return new FaultPlan(choices, lossPerMille, planned);
    }

    /** Returns a copy in which every drawn class is on. */
    FaultPlan withDrawnClassesOn() {
        FaultPlan plan = this;
        for (FaultClass each : possible()) {
            plan = plan.with(each);
        }
        return plan;
    }

    /** Returns the classes that a run may have. */
    public Set<FaultClass> possible() {
        return classesWhere(choice -> choice != Choice.OFF);
    }

    /** Returns the classes that every run has. */
    public Set<FaultClass> certain() {
        return classesWhere(choice -> choice == Choice.ON);
    }

    private Set<FaultClass> classesWhere(Predicate<Choice> condition) {
        return choices.keySet().stream()
                .filter(fault -> condition.test(choices.get(fault)))
                .collect(Collectors.toCollection(() -> EnumSet.noneOf(FaultClass.class)));
    }

    /** Returns the fixed loss rate, in frames per thousand. */
    public int lossPerMille() {
        return lossPerMille;
    }

    /** Returns the scheduled partitions. */
    public List<Split> splits() {
        return splits;
    }

    /** Returns a Java expression that creates this plan. */
    String toJava() {
        if (equals(drawn())) {
            return "FaultPlan.drawn()";
        }
        StringBuilder code = new StringBuilder("FaultPlan.none()");
        if (lossPerMille > 0) {
            code.append(".withLoss(").append(lossPerMille).append(')');
        }
        for (FaultClass each : possible()) {
            code.append(choices.get(each) == Choice.ON ? ".with" : ".withDrawn");
            code.append("(FaultClass.").append(each.name()).append(')');
        }
        if (!splits.isEmpty()) {
            code.append(
                    splits.stream().map(Split::toJava).collect(Collectors.joining(", ", ".withSplits(List.of(", "))")));
        }
        return code.toString();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof FaultPlan that && toString().equals(that.toString());
    }

    @Override
    public int hashCode() {
        return toString().hashCode();
    }

    @Override
    public String toString() {
        List<String> parts = new ArrayList<>();
        for (FaultClass each : possible()) {
            parts.add(each + (choices.get(each) == Choice.ON ? "" : "?"));
        }
        if (lossPerMille > 0) {
            parts.add("loss of " + lossPerMille + " in 1000");
        }
        for (Split split : splits) {
            parts.add("split " + split);
        }
        return parts.isEmpty() ? "none" : String.join(" ", parts);
    }
}
