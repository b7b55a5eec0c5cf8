// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench;

import static io.paxos.examples.cli.BadFlagException.checkFlag;
import static io.paxos.examples.cli.BadFlagException.validateFlags;

import io.paxos.examples.bench.load.LoadPlace;
import io.paxos.examples.cli.BadFlagException;
import io.paxos.examples.cli.OptionRange;
import io.paxos.examples.cli.ProtocolOptions;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Parses and validates the flags of {@code bench}. */
final class BenchFlags {

    private static final int NODES_MAX = 7;
    private static final int KILL_NODES_MIN = 3;
    private static final int KILL_OUTSTANDING = 16;
    private static final int SOAK_OUTSTANDING = 256;
    private static final int SINGLE_LOAD_BYTES = 256;
    private static final int VALUES_PER_FLAG_MAX = 100;
    private static final long SNAPSHOT_EVERY_BYTES_MAX = 1L << 50;

    @Option(names = "--nodes", paramLabel = "N", defaultValue = "3")
    private int nodes;

    @Option(names = "--outstanding", paramLabel = "N", split = ",")
    private @Nullable List<Integer> outstanding;

    @Option(names = "--size", paramLabel = "BYTES", split = ",")
    private @Nullable List<Integer> sizes;

    @Option(names = "--rate", paramLabel = "N", split = ",")
    private List<Long> rates = List.of();

    @Option(names = "--seconds", paramLabel = "N", defaultValue = "8")
    private int seconds;

    @Option(names = "--warm-up", paramLabel = "SECONDS", defaultValue = "60")
    private int warmUp;

    @Option(names = "--rounds", paramLabel = "N")
    private @Nullable Integer rounds;

    @Option(names = "--reads")
    private boolean reads;

    @Option(names = "--in-process", arity = "0..1", paramLabel = "NODE", fallbackValue = "leader")
    private @Nullable String inProcess;

    @Option(names = "--kills", paramLabel = "N")
    private @Nullable Integer kills;

    @Option(names = "--soak", paramLabel = "MINUTES")
    private @Nullable Integer soak;

    @Option(names = "--prefill", paramLabel = "N", split = ",")
    private List<Long> prefills = List.of();

    @Option(names = "--snapshot-every", paramLabel = "BYTES")
    private @Nullable Long snapshotEvery;

    @Option(names = "--member-tls", paramLabel = "MODE", defaultValue = "off")
    private String memberTls = "off";

    @Option(names = "--settings", paramLabel = "MODE")
    private @Nullable String settings;

    @Option(names = "--jvm-options", paramLabel = "OPTIONS", defaultValue = "-Xms256m -Xmx2g")
    private String jvmOptions = "";

    @Option(names = "--data", paramLabel = "DIR")
    private @Nullable Path data;

    @Option(names = "--out", paramLabel = "PREFIX")
    private @Nullable Path out;

    @Mixin
    private ProtocolOptions protocol = new ProtocolOptions();

    BenchOptions check() {
        OptionRange.require("--nodes", nodes, 1, NODES_MAX);
        OptionRange.require("--seconds", seconds, 1, 3_600);
        OptionRange.require("--warm-up", warmUp, 0, 600);
        validateFlags(() -> protocol.validate(nodes));
        rejectConflictingFlags();
        boolean singleLoad = kills != null || soak != null;
        List<Integer> concurrencies = outstanding != null
                ? outstanding
                : kills != null
                        ? List.of(KILL_OUTSTANDING)
                        : soak != null ? List.of(SOAK_OUTSTANDING) : List.of(1, 16, 256, 4_096);
        List<Integer> bytes = sizes != null ? sizes : singleLoad ? List.of(SINGLE_LOAD_BYTES) : List.of(16, 256, 4_096);
        requireEachInRange("--outstanding", concurrencies, LoadPlan.OUTSTANDING_MAX);
        requireEachInRange("--size", bytes, LoadPlan.COMMAND_BYTES_MAX);
        requireEachInRange("--rate", rates, 10_000_000);
        requireEachInRange("--prefill", prefills, 1_000_000_000);
        requireWithinByteLimit(concurrencies, bytes);
        for (int i = 1; i < prefills.size(); i++) {
            checkFlag(
                    prefills.get(i) > prefills.get(i - 1),
                    "--prefill: " + prefills.get(i) + " is not above " + prefills.get(i - 1) + " before it");
        }
        if (singleLoad && (concurrencies.size() > 1 || bytes.size() > 1 || rates.size() > 1)) {
            throw new BadFlagException(
                    (kills != null ? "--kills" : "--soak") + ": use one --size, and one --outstanding or --rate");
        }
        return new BenchOptions(
                nodes,
                protocol,
                concurrencies,
                bytes,
                seconds,
                warmUp,
                checkOrDefault("--rounds", rounds, 100, 1),
                rates,
                reads,
                place(),
                checkOrDefault("--kills", kills, 1_000, 0),
                checkOrDefault("--soak", soak, 10_080, 0),
                prefills,
                snapshotEveryBytes(),
                memberTls(),
                tunings(),
                jvmOptions.isBlank() ? List.of() : List.of(jvmOptions.strip().split("\\s+")),
                data,
                out == null ? Path.of("paxos-bench-" + fileTimestamp()) : out);
    }

    /** Refuses flags that exclude each other. */
    private void rejectConflictingFlags() {
        rejectIfBoth("--outstanding", outstanding != null, "--rate", !rates.isEmpty());
        rejectIfBoth("--kills", kills != null, "--soak", soak != null);
        for (String flag : List.of("--kills", "--soak")) {
            boolean given = flag.equals("--kills") ? kills != null : soak != null;
            rejectIfBoth(flag, given, "--reads", reads);
            rejectIfBoth(flag, given, "--member-tls both", memberTls.equals("both"));
            rejectIfBoth(flag, given, "--settings both", "both".equals(settings));
            rejectIfBoth(flag, given, "--rounds", rounds != null);
            rejectIfBoth(flag, given, "--prefill", !prefills.isEmpty());
        }
        rejectIfBoth("--member-tls both", memberTls.equals("both"), "--settings both", "both".equals(settings));
        rejectIfBoth("--kills", kills != null, "--in-process", inProcess != null);
        rejectIfBoth("--kills", kills != null, "--rate", !rates.isEmpty());
        rejectIfBoth("--prefill", !prefills.isEmpty(), "--snapshot-every", snapshotEvery != null && snapshotEvery > 0);
        if (kills != null) {
            checkFlag(
                    nodes >= KILL_NODES_MIN,
                    "--kills: with --nodes " + nodes + " no quorum survives a kill; at least " + KILL_NODES_MIN
                            + " are needed");
            checkFlag(
                    protocol.survivesOneFailure(nodes),
                    "--kills: no quorum survives a kill; both sizes of --quorums must be below " + nodes);
        }
    }

    private static void rejectIfBoth(String one, boolean hasOne, String other, boolean hasOther) {
        checkFlag(!(hasOne && hasOther), one + " and " + other + ": use only one of them");
    }

    private void requireWithinByteLimit(List<Integer> concurrencies, List<Integer> bytes) {
        for (int concurrency : rates.isEmpty() ? concurrencies : List.<Integer>of()) {
            for (int size : bytes) {
                long totalBytes = (long) concurrency * size;
                if (totalBytes > LoadPlan.IN_FLIGHT_BYTES_MAX) {
                    throw new BadFlagException("--outstanding: " + concurrency + " commands of " + size + " bytes are "
                            + totalBytes + " bytes in flight, more than " + LoadPlan.IN_FLIGHT_BYTES_MAX);
                }
            }
        }
    }

    private LoadPlace place() {
        if (inProcess == null) {
            return LoadPlace.CLIENT;
        }
        checkFlag(
                inProcess.matches("leader|follower"), "--in-process: '" + inProcess + "' is none of leader, follower");
        checkFlag(inProcess.equals("leader") || nodes > 1, "--in-process: 'follower', but --nodes 1 has none");
        return inProcess.equals("leader") ? LoadPlace.LEADER : LoadPlace.FOLLOWER;
    }

    private List<Boolean> memberTls() {
        List<Boolean> tlsPerCluster = switch (memberTls) {
            case "off" -> List.of(false);
            case "on" -> List.of(true);
            case "both" -> List.of(false, true);
            default -> throw new BadFlagException("--member-tls: '" + memberTls + "' is none of off, on, both");
        };
        checkFlag(nodes > 1 || !tlsPerCluster.contains(true), "--member-tls needs at least two nodes");
        return tlsPerCluster;
    }

    private List<Tuning> tunings() {
        boolean hasOtherPurpose = kills != null || soak != null || !prefills.isEmpty() || memberTls.equals("both");
        String mode = settings != null ? settings : hasOtherPurpose ? "tuned" : "both";
        return switch (mode) {
            case "tuned" -> List.of(Tuning.TUNED);
            case "defaults" -> List.of(Tuning.DEFAULTS);
            case "both" -> List.of(Tuning.TUNED, Tuning.DEFAULTS);
            default -> throw new BadFlagException("--settings: '" + mode + "' is none of defaults, tuned, both");
        };
    }

    private long snapshotEveryBytes() {
        OptionRange.requireIfSet("--snapshot-every", snapshotEvery, 0, SNAPSHOT_EVERY_BYTES_MAX);
        return Objects.requireNonNullElse(snapshotEvery, prefills.isEmpty() ? 64L << 20 : 0L);
    }

    private static String fileTimestamp() {
        return DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT)
                .format(LocalDateTime.now(ZoneId.systemDefault()));
    }

    private static int checkOrDefault(String flag, @Nullable Integer value, int max, int fallback) {
        OptionRange.requireIfSet(flag, value, 1, max);
        return value == null ? fallback : value;
    }

    private static void requireEachInRange(String flag, List<? extends Number> values, long max) {
        if (values.size() > VALUES_PER_FLAG_MAX) {
            throw new BadFlagException(flag + ": " + values.size() + " values are more than " + VALUES_PER_FLAG_MAX);
        }
        for (Number value : values) {
            OptionRange.require(flag, value.longValue(), 1, max);
        }
    }
}
