// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import io.paxos.internal.hostlog.HostLogOptions;
import io.paxos.internal.journal.JournalException;
import io.paxos.internal.journal.JournalOptions;
import io.paxos.internal.simulation.world.SimulatedDisk;
import java.io.IOException;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Mixes the work of a host log with crashes and failed calls, far more densely than a run with hosts can. */
@Tag("slow")
class HostLogCrashTest {
    private static final int STEPS = 300;

    @Test
    void acknowledgedVotesSurviveCrashesAndFailures() {
        runSeeds(1, 150);
    }

    @Test
    @Tag("thorough")
    void acknowledgedVotesSurviveManySeeds() {
        runSeeds(151, 5_000);
    }

    private static void runSeeds(int first, int last) {
        for (int seed = first; seed <= last; seed++) {
            try {
                run(seed);
            } catch (IOException | RuntimeException | AssertionError failed) {
                throw new AssertionError("seed " + seed + ": " + failed, failed);
            }
        }
    }

    private static void run(long seed) throws IOException {
        var random = new SplittableRandom(-seed);
        var rig = new HostLogRig(
                seed,
                HostLogOptions.Sharing.ALWAYS,
                (16 << 10) << random.nextInt(2),
                new JournalOptions((8 << 10) << random.nextInt(3), random.nextBoolean()));
        for (int step = 0; step < STEPS; step++) {
            HostLogRig.Voter voter = rig.voters.get(random.nextInt(rig.voters.size()));
            try {
                step(rig, voter, random);
            } catch (IOException failed) {
                boolean isRefused =
                        failed instanceof JournalException refused && refused.kind() != JournalException.Kind.FAILED;
                if (isRefused) {
                    throw failed;
                }
                voter.stop();
            }
            if (rig.logDisk.isLosingPower() || random.nextInt(40) == 0) {
                rig.crash(random.nextBoolean());
                rig.openLog();
            }
        }
        rig.crash(true);
        rig.openLog();
        for (HostLogRig.Voter voter : rig.voters) {
            voter.disk.forgetFailures();
            voter.openAndCheck();
        }
    }

    private static void step(HostLogRig rig, HostLogRig.Voter voter, SplittableRandom random) throws IOException {
        SimulatedDisk disk = random.nextBoolean() ? rig.logDisk : voter.disk;
        int draw = random.nextInt(100);
        if (draw < 3) {
            disk.failForce(1 + random.nextInt(2));
        } else if (draw < 4) {
            rig.logDisk.failWrite(1 + random.nextInt(3));
        } else if (draw < 8) {
            disk.losePowerAtCall(1 + random.nextInt(10));
        } else if (draw < 35) {
            rig.advance(random.nextInt(300));
        } else if (voter.journal == null) {
            voter.openAndCheck();
        } else if (draw < 39) {
            voter.journal.close();
            voter.stop();
        } else if (draw < 42) {
            voter.journal.markIdle();
        } else if (draw < 46) {
            voter.journal.prepare();
        } else {
            voter.vote(1 + random.nextInt(700));
        }
    }
}
