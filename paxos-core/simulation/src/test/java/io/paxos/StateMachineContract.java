// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.simulation.StateMachineCheck;
import io.paxos.simulation.Workload;
import org.junit.jupiter.api.Test;

/**
 * Tests the requirements on every {@link StateMachine}. An application extends this class and supplies a workload. The
 * tests delegate to {@link StateMachineCheck}, which also supports other test frameworks and whole clusters under
 * faults.
 */
public abstract class StateMachineContract {

    /** Returns the workload, which creates the state machines and the client requests. */
    protected abstract Workload<?, ?, ?> workload();

    private StateMachineCheck<StateMachine> check() {
        Workload<?, ?, ?> workload = workload();
        return StateMachineCheck.of(workload::newStateMachine, workload);
    }

    @Test
    void sameCommandsGiveSameResults() {
        check().assertDeterministic();
    }

    /** Also checks that a snapshot keeps the captured state while later commands are applied. */
    @Test
    void restoreGivesTheStateOfTheCaptureWhateverWasThereBefore() {
        check().assertRestorable();
    }
}
