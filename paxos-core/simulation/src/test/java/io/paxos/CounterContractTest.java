// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.internal.simulation.workload.CounterWorkload;
import io.paxos.simulation.Workload;
import org.junit.jupiter.api.Tag;

/** The contract as a host application uses it. */
@Tag("slow")
class CounterContractTest extends StateMachineContract {

    @Override
    protected Workload<?, ?, ?> workload() {
        return new CounterWorkload();
    }
}
