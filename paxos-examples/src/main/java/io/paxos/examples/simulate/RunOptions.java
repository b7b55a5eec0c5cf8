// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.simulate;

import static io.paxos.examples.cli.BadFlagException.checkFlag;
import static io.paxos.examples.cli.BadFlagException.readFlags;

import io.paxos.examples.cli.BadFlagException;
import io.paxos.examples.cli.OptionRange;
import io.paxos.examples.cli.OptionTime;
import io.paxos.examples.cli.ProtocolOptions;
import io.paxos.examples.cli.Shell;
import io.paxos.internal.protocol.Timing;
import io.paxos.internal.simulation.FaultClass;
import io.paxos.internal.simulation.FaultPlan;
import io.paxos.internal.simulation.SimulationOptions;
import io.paxos.internal.simulation.Simulator;
import io.paxos.internal.simulation.Split;
import io.paxos.internal.simulation.workload.CounterWorkload;
import io.paxos.internal.simulation.workload.KeyValueWorkload;
import io.paxos.internal.simulation.workload.RegisterWorkload;
import io.paxos.model.NodeId;
import io.paxos.simulation.Workload;
import java.io.File;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Converts flags into simulation options, and options back into a replay command. */
final class RunOptions {

    private static final Pattern DURATION = Pattern.compile("(\\d{1,9})(ms|s|m|h)");
    private static final Pattern PARTITION = Pattern.compile("([^-:]+)-([^-:]+):(.+)");
    private static final int KEYS_DEFAULT = 4;
    private static final int NODES_DEFAULT_WITH_QUORUMS = 5;
    private static final long DURATION_MILLIS_MAX = 86_400_000;
    private static final long CHECK_STEPS_MAX = 1_000_000_000_000L;

    @Option(names = "--nodes", paramLabel = "N[-M]")
    private @Nullable String nodes;

    @Option(names = "--duration", paramLabel = "TIME")
    private @Nullable String duration;

    @Option(names = "--rate", paramLabel = "N")
    private @Nullable Integer rate;

    @Option(names = "--operations", paramLabel = "N")
    private @Nullable Integer operations;

    @Option(names = "--faults", paramLabel = "LIST", completionCandidates = FaultNames.class)
    private @Nullable String faults;

    @Option(names = "--drop", paramLabel = "P")
    private @Nullable Double drop;

    @Option(names = "--partition", paramLabel = "TIME-TIME:NODES/NODES")
    private List<String> partitions = new ArrayList<>();

    @Option(names = "--keys", paramLabel = "N")
    private @Nullable Integer keys;

    @Option(names = "--check-steps", paramLabel = "N")
    private @Nullable Long checkSteps;

    @Option(names = "--workload", paramLabel = "NAME")
    private String workload = "kv";

    @Option(names = "--hosts")
    private boolean hosts;

    @Mixin
    private ProtocolOptions protocol = new ProtocolOptions();

    /** The names of the fault classes, for the help text. */
    static final class FaultNames extends ArrayList<String> {
        private static final long serialVersionUID = 1;

        FaultNames() {
            super(Stream.of(FaultClass.values()).map(FaultClass::name).toList());
        }
    }

    ProtocolOptions protocol() {
        return protocol;
    }

    /** Returns whether a flag sets the number of operations. */
    boolean hasLoad() {
        return rate != null || operations != null;
    }

    SimulationOptions toOptions() {
        SimulationOptions defaults = SimulationOptions.DEFAULT;
        return toOptions(
                protocol.hasQuorums()
                        ? defaults.withNodes(NODES_DEFAULT_WITH_QUORUMS, NODES_DEFAULT_WITH_QUORUMS)
                        : defaults,
                EnumSet.allOf(FaultClass.class));
    }

    /**
     * Applies the flags to the given defaults.
     *
     * @param drawable the fault classes from which the seed may choose with {@code --faults drawn}
     */
    SimulationOptions toOptions(SimulationOptions defaults, Set<FaultClass> drawable) {
        try {
            String[] range = (nodes == null ? defaults.nodesMin() + "-" + defaults.nodesMax() : nodes).split("-", 2);
            int min = parseNodeCount(range[0], 1);
            int max = range.length == 1 ? min : parseNodeCount(range[1], min);
            IntStream.rangeClosed(min, max).forEach(protocol::quorums);
            SimulationOptions options =
                    withTiming(defaults).withNodes(min, max).withFaults(faultPlan(max, defaults.faults(), drawable));
            long millis = duration == null ? options.safetyMillis() : parseMillis("--duration", duration);
            checkFlag(
                    millis <= DURATION_MILLIS_MAX,
                    "--duration: " + duration + " is outside the allowed range 0ms..24h");
            if (checkSteps != null) {
                OptionRange.require("--check-steps", checkSteps, 1, CHECK_STEPS_MAX);
                options = options.withCheckStepsMax(checkSteps);
            }
            return options.withLoad(operationCount(options.operations(), millis), millis);
        } catch (IllegalArgumentException e) {
            throw new BadFlagException(e.getMessage());
        }
    }

    private SimulationOptions withTiming(SimulationOptions defaults) {
        // With --regions, the given defaults have a longer heartbeat interval. It could be too long for an election
        // timeout from the flags. So if any timing flag is set, start from the standard interval.
        Timing timing = protocol.timing(new Timing(
                protocol.hasTiming() ? Timing.DEFAULT.heartbeatMillis() : defaults.heartbeatMillis(),
                defaults.electionTimeoutMinMillis(),
                defaults.electionTimeoutMaxMillis(),
                defaults.retransmitMillis()));
        return defaults.withTiming(
                timing.heartbeatMillis(),
                timing.electionTimeoutMinMillis(),
                timing.electionTimeoutMaxMillis(),
                timing.retransmitMillis());
    }

    private int operationCount(int defaultCount, long millis) {
        checkFlag(rate == null || operations == null, "--rate and --operations: use only one of them");
        if (rate != null) {
            OptionRange.require("--rate", rate, 1, 1_000_000);
            long count = Math.max(1, rate * millis / 1_000);
            checkFlag(
                    count <= 1_000_000,
                    "--rate: " + rate + " for " + millis + " ms are " + count + " operations, more than 1000000");
            return (int) count;
        }
        OptionRange.requireIfSet("--operations", operations, 1, 1_000_000);
        return operations == null ? defaultCount : operations;
    }

    private FaultPlan faultPlan(int nodesMax, FaultPlan defaults, Set<FaultClass> drawable) {
        String requested = faults;
        if (requested == null) {
            requested = drop == null && partitions.isEmpty() && defaults.equals(FaultPlan.drawn()) ? "drawn" : "none";
        }
        FaultPlan plan;
        if (requested.equals("drawn")) {
            plan = FaultPlan.drawn();
            for (FaultClass each : plan.possible()) {
                plan = drawable.contains(each) ? plan : plan.without(each);
            }
        } else if (requested.equals("none")) {
            plan = FaultPlan.none();
        } else {
            plan = parseFaultList(requested);
        }
        if (drop != null) {
            checkFlag(drop >= 0 && drop <= 1, "--drop: " + drop + " is outside the allowed range 0..1");
            plan = plan.withLoss((int) Math.round(1_000 * drop));
        }
        return plan.withSplits(
                partitions.stream().map(each -> parsePartition(each, nodesMax)).toList());
    }

    private static FaultPlan parseFaultList(String list) {
        FaultPlan plan = FaultPlan.none();
        for (String each : list.split(",", -1)) {
            boolean isDrawn = each.endsWith("?");
            String name = (isDrawn ? each.substring(0, each.length() - 1) : each)
                    .toUpperCase(Locale.ROOT)
                    .replace('-', '_');
            try {
                FaultClass fault = FaultClass.valueOf(name);
                plan = isDrawn ? plan.withDrawn(fault) : plan.with(fault);
            } catch (IllegalArgumentException e) {
                throw new BadFlagException(
                        "--faults: '" + each + "' is none of drawn, none, " + String.join(", ", new FaultNames()));
            }
        }
        return plan;
    }

    private static Split parsePartition(String text, int nodesMax) {
        Matcher matcher = PARTITION.matcher(text);
        checkFlag(matcher.matches(), "--partition: '" + text + "' is not of the form 1s-2s:n1,n2/n3,n4,n5");
        List<List<NodeId>> parts = new ArrayList<>();
        for (String part : matcher.group(3).split("/", -1)) {
            List<NodeId> members = new ArrayList<>();
            for (String member : part.split(",", -1)) {
                NodeId node = readFlags("--partition: ", () -> NodeId.parse(member));
                checkFlag(node.number() <= nodesMax, "--partition: " + node + " is not among n1..n" + nodesMax);
                members.add(node);
            }
            parts.add(members);
        }
        long from = parseMillis("--partition", matcher.group(1));
        long until = parseMillis("--partition", matcher.group(2));
        return readFlags("--partition: ", () -> new Split(from, until, parts));
    }

    private static int parseNodeCount(String text, int min) {
        checkFlag(text.matches("\\d{1,9}"), "--nodes: '" + text + "' is not a number");
        int number = Integer.parseInt(text);
        OptionRange.require("--nodes", number, min, SimulationOptions.NODES_MOST);
        return number;
    }

    private static long parseMillis(String flag, String text) {
        checkFlag(
                DURATION.matcher(text).matches(), flag + ": '" + text + "' is not a time such as 500ms, 3s, 10m or 1h");
        return OptionTime.parseMillis(flag, text);
    }

    /** Returns a simulation of the chosen workload. */
    Simulator<?, ?, ?> simulation() {
        Simulator<?, ?, ?> simulation = Simulator.of(workload());
        if (hosts) {
            checkFlag(
                    !protocol.hasQuorums() && partitions.isEmpty(),
                    "--hosts: the seed draws the hosts, so --quorums and --partition do not apply");
            simulation = simulation.withHosts();
        } else if (protocol.hasQuorums()) {
            simulation = simulation.withQuorums(protocol.quorums(toOptions().nodesMin()));
        }
        return protocol.hasTiming() ? simulation.withExactTiming() : simulation;
    }

    private Workload<?, ?, ?> workload() {
        return switch (workload) {
            case "kv" -> {
                OptionRange.requireIfSet("--keys", keys, 1, 1_000);
                yield new KeyValueWorkload(keys == null ? KEYS_DEFAULT : keys);
            }
            case "register" -> new RegisterWorkload();
            case "counter" -> new CounterWorkload();
            default -> throw new BadFlagException("--workload: '" + workload + "' is none of kv, register, counter");
        };
    }

    /** Warns of flags that the chosen workload ignores. */
    void warnOfUnusedFlags(PrintWriter err) {
        if (keys != null && !workload.equals("kv")) {
            err.println("paxos-kv simulate: --keys has no effect without --workload kv");
        }
    }

    /** Returns the command that runs a seed with these options and the chosen workload. */
    String replayLine(long seed, SimulationOptions options) {
        return replayLine(seed, options, true);
    }

    String replayLine(long seed, SimulationOptions options, boolean withOperations) {
        StringBuilder line = new StringBuilder(launcher(System.getProperty("java.class.path", "")))
                .append(" simulate --seed ")
                .append(seed);
        line.append(" --nodes ").append(options.nodesMin());
        line.append(options.nodesMax() == options.nodesMin() ? "" : "-" + options.nodesMax());
        line.append(" --duration ").append(options.safetyMillis()).append("ms");
        line.append(withOperations ? " --operations " + options.operations() : "");
        FaultPlan plan = options.faults();
        line.append(" --faults ").append(faultsFlag(plan));
        if (plan.lossPerMille() > 0) {
            line.append(" --drop ").append(plan.lossPerMille() / 1_000.0);
        }
        for (Split split : plan.splits()) {
            line.append(" --partition ").append(split);
        }
        if (options.checkStepsMax() != SimulationOptions.DEFAULT.checkStepsMax()) {
            line.append(" --check-steps ").append(options.checkStepsMax());
        }
        protocol.arguments().forEach(argument -> line.append(' ').append(argument));
        line.append(hosts ? " --hosts" : "");
        line.append(keys == null ? "" : " --keys " + keys);
        return line.append(workload.equals("kv") ? "" : " --workload " + workload)
                .toString();
    }

    /** Returns the command that starts this program from the current directory, quoted for a POSIX shell. */
    static String launcher(String classPath) {
        boolean isOneJar = classPath.endsWith(".jar") && !classPath.contains(File.pathSeparator);
        String jar = isOneJar ? classPath : "paxos-kv.jar";
        return Shell.ofThisPlatform().join(List.of("java", "-jar", jar));
    }

    private static String faultsFlag(FaultPlan plan) {
        FaultPlan classes = plan.withSplits(List.of());
        if (classes.equals(FaultPlan.drawn())) {
            return "drawn";
        }
        Set<FaultClass> certain = plan.certain();
        List<String> names = new ArrayList<>();
        for (FaultClass each : plan.possible()) {
            names.add(certain.contains(each) ? each.name() : each.name() + "?");
        }
        String list = names.isEmpty() ? "none" : String.join(",", names);
        // A shell would expand an unquoted question mark.
        return list.contains("?") ? "'" + list + "'" : list;
    }
}
