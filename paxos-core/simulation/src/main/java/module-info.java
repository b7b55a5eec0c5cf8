// SPDX-License-Identifier: Apache-2.0
/**
 * The simulator, for tests. Begin with {@link io.paxos.simulation.StateMachineCheck}. It needs the core of the same
 * version, because it runs that core's internal classes.
 */
module io.paxos.simulation {
    requires transitive io.paxos;
    requires org.slf4j;
    // Optional: only the JVMs that StateMachineCheck starts use it.
    requires static java.instrument;
    requires static org.jspecify;

    exports io.paxos.simulation;
    exports io.paxos.simulation.check;
}
