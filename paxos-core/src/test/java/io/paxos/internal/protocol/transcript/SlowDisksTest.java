// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol.transcript;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A stall of a storage system that all members share makes every disk count as slow. */
class SlowDisksTest {
    private static Script leaderlessCluster(int seed) {
        Script script = new Script();
        script.run("cluster nodes=3 founded seed=" + seed);
        script.run("tick n1 450");
        script.run("run 200 until n1 leads");
        script.run("run 100");
        script.run("crash n1");
        return script;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void slowVoterLeadsIfNoHealthyOneIsLeft(int seed) {
        Script script = leaderlessCluster(seed);
        script.run("health n2 slow");
        script.run("health n3 slow");

        assertFalse(script.run("run 850").toString().contains("leads at"));
        assertTrue(script.run("run 900").toString().contains("leads at"));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void healthyVoterIsElectedBeforeASlowOne(int seed) {
        Script script = leaderlessCluster(seed);
        script.run("health n2 slow");

        String events = script.run("run 3000").toString();

        assertTrue(events.contains("n3 leads at"), events);
        assertFalse(events.contains("n2 leads at"), events);
    }

    @Test
    void fullDiskStillForbidsLeading() {
        Script script = leaderlessCluster(1);
        script.run("health n2 full");
        script.run("health n3 full");

        assertFalse(script.run("run 3000").toString().contains("leads at"));
    }
}
