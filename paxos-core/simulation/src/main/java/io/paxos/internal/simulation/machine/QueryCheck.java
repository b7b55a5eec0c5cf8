// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.machine;

import io.paxos.simulation.Workload;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Checks that {@code query} answers each read of the workload as {@code apply} does. */
public final class QueryCheck<I> {

    private final CheckSubject<?> subject;
    private final Workload<?, I, ?> workload;
    private final List<MachineCallException> exceptions = new ArrayList<>();
    private int reads;

    public QueryCheck(CheckSubject<?> subject, Workload<?, I, ?> workload) {
        this.subject = subject;
        this.workload = workload;
    }

    public void run() {
        CommandScript<I> script = CommandScript.draw(subject, workload);
        GuardedMachine machine = subject.newMachine();
        for (ScriptedCommand command : script.commands()) {
            // Call apply first. It advances the state machine's time, and the query must see the same time.
            byte[] result = command.isValid() ? machine.apply(command).clone() : null;
            byte[] answer = command.isRead() ? queryOrNull(machine, command) : null;
            if (result != null && answer != null && !agree(script.inputs().get(command.number() - 1), result, answer)) {
                throw subject.failure(
                        "query and apply disagree about " + command + ": they returned "
                                + RecordedBytes.difference(answer, result),
                        "both must give the same answer if Workload.isRead is true");
            }
        }
        reportExceptions();
    }

    private byte @Nullable [] queryOrNull(GuardedMachine machine, ScriptedCommand read) {
        reads++;
        try {
            return machine.query(read);
        } catch (MachineCallException failure) {
            if (failure.getCause() == null) {
                throw failure;
            }
            exceptions.add(failure);
            return null;
        }
    }

    private boolean agree(I input, byte[] result, byte[] answer) {
        if (Arrays.equals(result, answer)) {
            return true;
        }
        Object expected = CommandScript.decodeOrNull(workload, input, result);
        return expected != null && Objects.deepEquals(expected, CommandScript.decodeOrNull(workload, input, answer));
    }

    /**
     * Warns if some queries threw, which is allowed, for example for a missing key. If all threw, the check fails,
     * unless the state machine does not implement {@code query}.
     */
    private void reportExceptions() {
        boolean neverAnswers = exceptions.size() == reads;
        if (exceptions.isEmpty()
                || (neverAnswers && exceptions.stream().allMatch(MachineCallException::isUnsupported))) {
            return;
        }
        MachineCallException first = exceptions.get(0);
        String finding = first.getMessage() + "; " + exceptions.size() + " of " + reads + " queries failed";
        if (neverAnswers) {
            throw subject.failure(
                    finding, "query must answer inputs for which Workload.isRead is true", first.getCause());
        }
        subject.warn(finding, "the caller receives this exception, and the node continues");
    }
}
