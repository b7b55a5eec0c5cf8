// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.groupbench;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command line of {@link GroupComparison}. */
@Command(name = "GroupComparison", showDefaultValues = true, sortOptions = false)
final class GroupComparisonOptions {
    enum GroupActivity {
        BUSY,
        IDLE,
        DORMANT,
        FOUNDING,
        LOG,
        PEERS
    }

    @Parameters(
            index = "0",
            paramLabel = "busy|idle|dormant|founding|log|peers",
            description = "The state of the groups, or one log.")
    GroupActivity activity;

    @Parameters(index = "1", paramLabel = "DIR", description = "Each run creates its directory here. Its logs remain.")
    Path directory;

    @Option(names = "--groups", split = ",", description = "Default: 1,16,64,256 if busy, and 1000 if idle.")
    @Nullable
    List<Integer> groups;

    @Option(names = "--in-flight", split = ",", defaultValue = "256,4096", description = "In all groups together.")
    List<Integer> inFlight;

    @Option(names = "--rounds")
    int rounds = 3;

    @Option(names = "--seconds", description = "The length of a round.")
    int seconds = 5;

    @Option(names = "--settle", description = "Seconds of load before each round.")
    int settleSeconds = 2;

    @Option(names = "--warmup", description = "Seconds for each system. Default: at most 400 if busy, and else 30.")
    @Nullable
    Integer warmUpSeconds;

    @Option(names = "--heartbeat", description = "Milliseconds, or 0 for the default. Elections start after 6 to 9.")
    int heartbeatMillis;

    @Option(names = "--count-calls", description = "If busy: counts the system calls. Needs perf and root.")
    boolean countsCalls;

    @Option(names = "--jraft", description = "Adds SOFAJRaft. The launcher builds it in paxos-examples/target/jraft.")
    @Nullable
    Path jraft;

    @Option(
            names = "--jgroups",
            description = "Adds jgroups-raft. The launcher builds it in paxos-examples/target/jgroups.")
    @Nullable
    Path jgroups;

    /** The long default saves SOFAJRaft work. It also prevents elections under load, which would fail the run. */
    @Option(names = "--jraft-heartbeat", description = "Milliseconds, or 0 for its default. Elections start after 10.")
    int jraftHeartbeatMillis = 500;

    @Option(
            names = "--peers",
            description = "For peers: the directory in which the launcher builds the four libraries.")
    Path peers = Path.of(System.getProperty("repository.root", "."), "paxos-examples", "target");

    @Option(names = "--other-jar", description = "Adds the system 'other': this library from another paxos-kv.jar.")
    @Nullable
    Path otherJar;

    @Option(names = "--other-unshared", description = "Adds the system 'other': this library with sharedForce(false).")
    boolean isOtherUnshared;

    @Option(names = "--secret", description = "The members of 'paxos' use a secret. Adds the plain system 'other'.")
    boolean usesSecret;

    @Option(names = "--bulk", description = "For founding: the system 'paxos' sets dormantAtFounding.")
    boolean foundsInBulk;

    @Option(names = "--other-jvm", split = ",", description = "Adds the system 'other', with these further options.")
    List<String> otherJvm = List.of();

    @Option(names = "--jvm", split = ",", defaultValue = "-Xms256m,-Xmx2g", description = "For servers and clients.")
    List<String> jvm;

    @Option(names = "--port", description = "The first port. Each system takes 20.")
    int port = 24_600;

    /** @param system counts from 0 */
    int firstPortOf(int system) {
        return port + 20 * system;
    }

    boolean isBusy() {
        return activity == GroupActivity.BUSY;
    }

    boolean isDormant() {
        return activity == GroupActivity.DORMANT;
    }

    boolean hasOther() {
        return otherJar != null || isOtherUnshared || usesSecret || !otherJvm.isEmpty();
    }

    boolean comparesPeers() {
        return activity == GroupActivity.PEERS;
    }

    boolean isLog() {
        return activity == GroupActivity.LOG;
    }

    /** Returns what is wrong with the combination of options, or null. */
    @Nullable
    String mistake() {
        if (Stream.of(jraft != null, jgroups != null, hasOther())
                        .filter(isGiven -> isGiven)
                        .count()
                > 1) {
            return "a run compares two systems; give only one of --jraft, --jgroups and --other-*";
        }
        if (comparesPeers() && (jraft != null || groups != null || hasOther())) {
            return "peers measures one log of each library, and takes none of --jraft, --groups and --other-*";
        }
        if (isDormant() && (jraft != null || hasOther())) {
            return "dormant measures only this library";
        }
        if (isLog() && (jraft != null || groups != null || isOtherUnshared)) {
            return "--jraft, --groups and --other-unshared need busy or idle";
        }
        return !isLog() && jgroups != null ? "--jgroups needs log" : null;
    }

    List<Integer> groups() {
        return Objects.requireNonNullElse(groups, isBusy() ? List.of(1, 16, 64, 256) : List.of(1_000));
    }

    Duration warmUp() {
        return Duration.ofSeconds(Objects.requireNonNullElse(warmUpSeconds, isBusy() ? 400 : 30));
    }
}
