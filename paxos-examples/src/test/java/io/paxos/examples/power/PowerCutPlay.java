// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.power;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.examples.kv.RespValue;
import io.paxos.examples.power.GuestCluster.LostWritesException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Plays one scenario of {@link PowerCutsIT}, as process 1 of its own namespaces. Its exit ends all guests. */
final class PowerCutPlay {
    /** The exit code for missing keys. Every other failure exits with 1. */
    static final int LOST_WRITES = 3;

    private static final int KEYS_PER_WRITER = 100;
    private static final int CONTROL_CUTS_MAX = 3;
    private static final double[] SURVIVING_SHARES = {0.1, 0.5, 0.9};

    /** Small, so that snapshots are taken between the cuts. */
    private static final String SNAPSHOTS = " --snapshot-every 131072";

    enum CutScenario {
        ONE_LOG,
        GROUPS,
        MEMBERSHIP,
        WITHOUT_FORCES
    }

    private final GuestCluster cluster;
    private final List<Guest> all;
    private final Random random;

    private PowerCutPlay(GuestCluster cluster, Random random) {
        this.cluster = cluster;
        this.random = random;
        all = cluster.guests();
    }

    /** The arguments are the scenario, the image, a directory, the file system, the seed and the number of rounds. */
    public static void main(String[] arguments) {
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace();
            System.exit(1);
        });
        try {
            Random random = new Random(Long.parseLong(arguments[4]));
            var cluster = new GuestCluster(Path.of(arguments[1]), Path.of(arguments[2]), arguments[3], random);
            new PowerCutPlay(cluster, random).play(CutScenario.valueOf(arguments[0]), Integer.parseInt(arguments[5]));
            System.exit(0);
        } catch (LostWritesException lost) {
            System.out.println(lost.getMessage());
            System.exit(LOST_WRITES);
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private void play(CutScenario scenario, int rounds) throws IOException, InterruptedException, LostWritesException {
        switch (scenario) {
            case ONE_LOG -> cutInRounds(membersOption(all) + SNAPSHOTS, rounds);
            case GROUPS -> cutInRounds(membersOption(all) + SNAPSHOTS + " --groups 3", rounds);
            case MEMBERSHIP -> changeMembers();
            case WITHOUT_FORCES -> cutWithoutForces();
        }
    }

    /** In every second round, one guest fails early. The last writes then exist on only two disks. */
    private void cutInRounds(String options, int rounds) throws IOException, InterruptedException, LostWritesException {
        powerOn(all, options, true);
        cluster.awaitInfo(all, "ready", "yes");
        for (int round = 0; round < rounds; round++) {
            startLoad();
            if (round % 2 == 0) {
                cluster.cut(all, 0);
            } else {
                cluster.cut(List.of(all.get(random.nextInt(all.size()))), survivingShare());
                cluster.awaitWrites(KEYS_PER_WRITER / 2);
                cluster.cut(all.stream().filter(Guest::isOn).toList(), survivingShare());
            }
            powerOn(all, options, true);
            cluster.checkWrites(all);
        }
    }

    /**
     * Repeats the first round of one log without forces. Unforced identity files or snapshots could keep a server from
     * starting, which shows no lost write. So the kernel syncs the new directories once, and snapshots are off.
     */
    private void cutWithoutForces() throws IOException, InterruptedException, LostWritesException {
        String options = membersOption(all) + " --snapshot-every 0";
        powerOn(all, options, false);
        cluster.awaitInfo(all, "ready", "yes");
        for (int cuts = 0; cuts < CONTROL_CUTS_MAX; cuts++) {
            for (Guest guest : all) {
                long syncs = guest.completedSyncs();
                guest.requestSync();
                cluster.await("the sync of " + guest.id(), () -> guest.completedSyncs() > syncs);
            }
            startLoad();
            cluster.cut(all, 0);
            powerOn(all, options, false);
            cluster.checkWrites(all);
        }
    }

    /** Moves the cluster from n1 and n2 to n2 and n3. One cut is aimed at the addition, and one follows the removal. */
    private void changeMembers() throws IOException, InterruptedException, LostWritesException {
        List<Guest> founders = all.subList(0, 2);
        List<Guest> successors = all.subList(1, 3);
        Guest staying = all.get(1);
        Guest joining = all.get(2);
        String options = membersOption(founders) + SNAPSHOTS;
        String joinOptions = options + " --join --advertise " + joining.memberAddress();
        powerOn(founders, options, true);
        powerOn(List.of(joining), joinOptions, true);
        cluster.awaitInfo(founders, "ready", "yes");
        cluster.awaitInfo(List.of(joining), "live", "yes");
        startLoad();

        String add = changeCommand(staying, "ADD " + joining.id() + " " + joining.memberAddress());
        String before = staying.info("membership_version");
        CompletableFuture<RespValue> reply = CompletableFuture.supplyAsync(() -> staying.ask(add));
        cluster.await("the first step of the addition", () -> {
            String version = staying.info("membership_version");
            return !version.isEmpty() && !version.equals(before);
        });
        cluster.cut(all, survivingShare());
        boolean isAcknowledged = reply.isDone() && !reply.join().line().startsWith("-");
        cluster.report("the addition is " + (isAcknowledged ? "acknowledged" : "not acknowledged"));
        powerOn(founders, options, true);
        powerOn(List.of(joining), joinOptions, true);
        cluster.checkWrites(founders);
        cluster.report("the voters are " + staying.info("voters"));
        if (!isAcknowledged) {
            complete(staying, add);
        }
        cluster.checkWrites(all);
        assertVoters(all);

        startLoad();
        complete(staying, changeCommand(staying, "REMOVE " + all.get(0).id()));
        cluster.cut(all, survivingShare());
        powerOn(List.of(staying), options, true);
        powerOn(List.of(joining), joinOptions, true);
        cluster.checkWrites(successors);
        assertVoters(successors);
    }

    /** The base version keeps a repeated command from taking effect twice. */
    private static String changeCommand(Guest guest, String edit) {
        return "MEMBER " + edit + " BASE " + guest.info("membership_version") + " WAIT 50000";
    }

    private void complete(Guest guest, String change) {
        cluster.await(change, () -> {
            String reply = guest.ask(change).toString().strip();
            cluster.report(change + ": " + reply);
            return !reply.startsWith("-");
        });
    }

    private void assertVoters(List<Guest> voters) {
        String expected = voters.stream().map(Guest::id).toList().toString();
        for (Guest voter : voters) {
            assertEquals(expected, voter.info("voters"), "the voters on " + voter.id());
        }
        cluster.report("the voters are " + expected);
    }

    private void startLoad() {
        cluster.startLoad();
        cluster.awaitWrites(KEYS_PER_WRITER);
    }

    private void powerOn(List<Guest> guests, String options, boolean hasForces) throws IOException {
        for (Guest guest : guests) {
            guest.powerOn(options, hasForces, random);
        }
    }

    private double survivingShare() {
        return SURVIVING_SHARES[random.nextInt(SURVIVING_SHARES.length)];
    }

    private static String membersOption(List<Guest> voters) {
        return voters.stream()
                .map(voter -> voter.id() + "=" + voter.memberAddress())
                .collect(Collectors.joining(",", "--cluster ", ""));
    }
}
