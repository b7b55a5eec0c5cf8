// SPDX-License-Identifier: Apache-2.0
package io.paxos.typed;

import io.paxos.internal.base.LossyValueException;
import io.paxos.internal.base.log.Loggers;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Finds a step of a {@link ValueMachine} that modifies its input, or returns a state that no snapshot can hold.
 *
 * <p>A node checks its first commands and trials, and only warns. Members begin at different commands, so a finding
 * must not change a result. The undo of a failed command does not depend on it either; see {@link RecentState}. A test
 * checks far more commands, and a finding fails the command. Used only by the applying thread.
 */
final class StepCheck<S> {
    static final String MODIFIES_INPUT =
            "the step of a ValueMachine has modified the state that it got; change a copy, and return that";

    private static final Logger LOG = Loggers.of(ValueMachine.class);

    /** The sum of the encoded states that a node checks, once for commands and once for trials. */
    private static final long NODE_BYTES_MAX = 1 << 20;

    /** The same for a test. */
    private static final long TEST_BYTES_MAX = 64 << 20;

    /** A smaller state counts as this size, which bounds the number of checks. */
    private static final int CHECK_BYTES_MIN = 4 << 10;

    private final StateBytes<S> bytes;
    private long commandBytes;
    private long trialBytes;
    private boolean isTest;
    private boolean hasFoundModification;
    private boolean hasFoundLoss;

    StepCheck(StateBytes<S> bytes) {
        this.bytes = bytes;
    }

    /** Call it before the first command. */
    void useInTest() {
        isTest = true;
    }

    boolean isTest() {
        return isTest;
    }

    boolean hasFoundModification() {
        return hasFoundModification;
    }

    /** Returns whether {@link #run} may check the next command. */
    boolean checksCommand(S state) {
        return isTest ? hasBudget(commandBytes) : hasBudget(commandBytes) && !ImmutableTypes.include(state);
    }

    /** A test continues after a finding, so that a later command of the same kind fails too. */
    private boolean hasBudget(long spentBytes) {
        return isTest
                ? spentBytes < TEST_BYTES_MAX || hasFoundModification || hasFoundLoss
                : spentBytes < NODE_BYTES_MAX && !hasFoundModification;
    }

    private boolean mayEncode(S state) {
        return isTest ? bytes.fitsIntoHeap(state) : bytes.isSmall(state);
    }

    /** Runs the step of a command on the real state. */
    <R> Transition<S, R> run(S state, Supplier<Transition<S, R>> step) {
        commandBytes += CHECK_BYTES_MIN;
        byte[] before = ImmutableTypes.include(state) || !mayEncode(state) ? null : bytes.encode(state);
        commandBytes += before == null ? 0 : before.length;
        Transition<S, R> transition;
        try {
            transition = step.get();
        } catch (RuntimeException thrown) {
            compare(before, state, thrown);
            throw thrown;
        }
        compare(before, state, null);
        checkEncoding(transition.state());
        return transition;
    }

    private void compare(byte @Nullable [] before, S state, @Nullable RuntimeException ofStep) {
        if (before == null || !bytes.hasChanged(before, state)) {
            return;
        }
        onModification();
        if (isTest) {
            var failure = new IllegalStateException(MODIFIES_INPUT);
            if (ofStep != null) {
                failure.addSuppressed(ofStep);
            }
            throw failure;
        }
    }

    private void checkEncoding(S next) {
        try {
            commandBytes += mayEncode(next) ? bytes.measure(next) : 0;
        } catch (LossyValueException loss) {
            onLoss(loss);
        }
    }

    private void onLoss(LossyValueException loss) {
        boolean isFirst = !hasFoundLoss;
        hasFoundLoss = true;
        if (isTest) {
            throw new LossyValueException("no snapshot can hold the new state: " + loss.getMessage(), loss);
        } else if (isFirst) {
            LOG.warn("no snapshot can hold the state of a ValueMachine, so its log will grow: {}", loss.getMessage());
        }
    }

    /** Like {@link #modifiesCopy}, for the first trials. */
    boolean trialModifiesCopy(S state, Consumer<S> trial) {
        if (!hasBudget(trialBytes) || ImmutableTypes.include(state)) {
            return false;
        }
        byte[] encoded = mayEncode(state) ? bytes.encode(state) : null;
        trialBytes += CHECK_BYTES_MIN + (encoded == null ? 0 : 4L * encoded.length); // Four conversions follow.
        return modifiesCopy(encoded, trial);
    }

    /** Runs steps on a copy of the state, and returns whether they modify it. Ignores their exceptions. */
    boolean modifiesCopy(S state, Consumer<S> steps) {
        return !ImmutableTypes.include(state) && mayEncode(state) && modifiesCopy(bytes.encode(state), steps);
    }

    private boolean modifiesCopy(byte @Nullable [] encoded, Consumer<S> steps) {
        S copy = encoded == null ? null : bytes.decode(encoded);
        byte[] before = copy == null ? null : bytes.encode(copy);
        if (copy == null || before == null) {
            return false;
        }
        try {
            steps.accept(copy);
        } catch (RuntimeException | AssertionError | LinkageError | StackOverflowError ofStep) {
            // The real call follows, and reports its own failure.
        }
        boolean hasChanged = bytes.hasChanged(before, copy);
        if (hasChanged) {
            onModification();
        }
        return hasChanged;
    }

    private void onModification() {
        if (!hasFoundModification) {
            LOG.warn("the step of a ValueMachine has modified the state that it got. Snapshots and reads of the past"
                    + " can be wrong; change a copy, and return that");
        }
        hasFoundModification = true;
    }
}
