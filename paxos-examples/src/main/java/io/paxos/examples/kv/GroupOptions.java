// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.paxos.examples.cli.ClusterOption;
import io.paxos.examples.cli.OptionRange;
import io.paxos.model.ClusterId;
import io.paxos.model.GroupName;
import io.paxos.model.NodeId;
import io.paxos.placement.PlacementSettings;
import io.paxos.placement.PlannedHost;
import io.paxos.transport.netty.connect.AddressList;
import io.paxos.transport.netty.connect.FailureText;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The options of {@code server} for a cluster with many groups. */
final class GroupOptions {

    private static final Logger LOG = LoggerFactory.getLogger(GroupOptions.class);

    private static final int REPLICAS_DEFAULT = 3;

    private static final Pattern SHELL_SYNTAX = Pattern.compile("[$`\"'%{}<>;&|\\\\]|^#");

    /**
     * The checked options.
     *
     * @param count the number of groups
     * @param replicasPerHost an estimate, by which the host divides its memory and its files
     * @param redisAddress the address to which other hosts redirect clients
     */
    record Settings(
            int count,
            int replicas,
            Map<NodeId, String> zones,
            boolean restoring,
            int replicasPerHost,
            ClusterOption.Address redisAddress,
            boolean listsAllGroups,
            boolean isCrossSlot,
            @Nullable Integer meteredGroupsMax) {

        /** Refuses a founding with a mistake that would be permanent. Any other start only warns about its limits. */
        void check(HostCapacity capacity, int hosts, boolean isOnDisk, boolean isFounding) throws LastingFailure {
            Optional<String> shortage = capacity.shortage(replicasPerHost, hosts, isOnDisk);
            if (!isFounding) {
                shortage.ifPresent(text -> LOG.warn("a limit of this process may be too low: about {}", text));
                return;
            }
            if (shortage.isPresent()) {
                throw new LastingFailure("--groups: " + shortage.get() + ", or choose fewer groups");
            }
            for (String zone : zones.values()) {
                if (SHELL_SYNTAX.matcher(zone).find()) {
                    throw new LastingFailure("--zones: '" + zone
                            + "' contains shell syntax that no shell has read; write the real name");
                }
            }
        }
    }

    @Option(
            names = "--groups",
            paramLabel = "N",
            description = "Spread the keys over N logs, and speak Redis Cluster. --cluster then lists up to 100 hosts."
                    + " Later starts need the same N, even after group split (default: one log).")
    private @Nullable Integer groups;

    @Option(
            names = "--replicas",
            paramLabel = "N",
            description = "Voters of each group of a new cluster: 1, 3 or 5 (default: 3).")
    private @Nullable Integer replicas;

    @Option(
            names = "--zones",
            paramLabel = "ZONES",
            description = "The failure domains of a new cluster's hosts: n1=a,n2=b,... Each group uses as many as"
                    + " possible (default: none).")
    private @Nullable String zones;

    @Option(
            names = "--restoring",
            description = "Found a new cluster with stopped groups, which wait for 'group restore'.")
    private boolean restoring;

    @Option(
            names = "--advertise-redis",
            paramLabel = "HOST:PORT",
            converter = ServerCommand.MemberAddressConverter.class,
            description = "The address to which other hosts redirect Redis clients (default: --host and --port. The"
                    + " host of the member address replaces a wildcard).")
    private ClusterOption.@Nullable Address redisAddress;

    @Option(
            names = "--list-all-groups",
            description = "Make DBSIZE, KEYS, SCAN and FLUSHALL cover all groups, for clients without cluster support."
                    + " Cluster clients then see each key once per host (default: the groups that this host owns).")
    private boolean listsAllGroups;

    @Option(
            names = "--cross-slot",
            description = "Serve every key, for clients without cluster support. Commands and transactions over several"
                    + " hash slots are atomic. Includes --list-all-groups. One log needs no such option.")
    private boolean isCrossSlot;

    @Option(
            names = "--metered-groups-max",
            paramLabel = "N",
            description = "Groups with their own metrics. The others share one summary"
                    + " (default: all; 256 above 4096 groups).")
    private @Nullable Integer meteredGroupsMax;

    boolean isEnabled() {
        return groups != null;
    }

    private int replicas() {
        return replicas == null ? REPLICAS_DEFAULT : replicas;
    }

    /**
     * Checks the options that do not depend on the hosts.
     *
     * @param singleLogOptions the given options that only a single log has
     */
    void validate(CommandLine command, ClusterId name, List<String> singleLogOptions) {
        if (groups == null) {
            if (replicas != null || zones != null || restoring || redisAddress != null) {
                String option = replicas != null
                        ? "--replicas"
                        : zones != null ? "--zones" : restoring ? "--restoring" : "--advertise-redis";
                throw new ParameterException(command, option + " needs --groups");
            }
            if (meteredGroupsMax != null) {
                throw new ParameterException(command, "--metered-groups-max needs --groups");
            }
            if (listsAllGroups) {
                throw new ParameterException(command, "--list-all-groups needs --groups");
            }
            return;
        }
        OptionRange.require(command, "--groups", groups, 1, PlacementSettings.GROUPS_MAX);
        if (meteredGroupsMax != null) {
            OptionRange.require(command, "--metered-groups-max", meteredGroupsMax, 0, PlacementSettings.GROUPS_MAX);
        }
        if (!List.of(1, 3, 5).contains(replicas())) {
            throw new ParameterException(command, "--replicas: " + replicas + " is not 1, 3 or 5");
        }
        if (name.name().length() > GroupName.CLUSTER_LENGTH_MAX) {
            throw new ParameterException(
                    command,
                    "--cluster-name: use at most " + GroupName.CLUSTER_LENGTH_MAX + " characters with --groups");
        }
        if (!singleLogOptions.isEmpty()) {
            throw new ParameterException(
                    command,
                    singleLogOptions.get(0) + " is for one log; omit it with --groups."
                            + " Use --replicas, and 'group move' to choose hosts and leaders");
        }
    }

    /** Returns whether these hosts could found the cluster. */
    boolean fits(ClusterOption hosts) {
        return hosts.voters().size() >= replicas();
    }

    /** @throws IllegalArgumentException if these hosts are too few */
    void requireFits(ClusterOption hosts) {
        if (!fits(hosts)) {
            throw new IllegalArgumentException("--cluster: " + hosts.voters() + " are too few for " + replicas()
                    + " replicas of each group; add hosts, or set --replicas");
        }
    }

    /**
     * Returns null without {@code --groups}.
     *
     * @param bound the address of the Redis port
     * @param memberHost the host of the member address
     */
    @Nullable
    Settings settings(CommandLine command, ClusterOption hosts, ClusterOption.Address bound, String memberHost) {
        if (groups == null) {
            return null;
        }
        int hostCount = Math.max(replicas(), hosts.voters().size());
        ClusterOption.Address reached =
                isWildcard(bound.host()) ? new ClusterOption.Address(memberHost, bound.port()) : bound;
        if (redisAddress != null && isWildcard(redisAddress.host())) {
            throw new ParameterException(command, "--advertise-redis: clients cannot connect to " + redisAddress);
        }
        try {
            return new Settings(
                    groups,
                    replicas(),
                    zones == null ? Map.of() : parseZones(zones, hosts.voters()),
                    restoring,
                    (groups * replicas() + hostCount - 1) / hostCount,
                    Objects.requireNonNullElse(redisAddress, reached),
                    listsAllGroups,
                    isCrossSlot,
                    meteredGroupsMax);
        } catch (IllegalArgumentException invalid) {
            throw new ParameterException(command, invalid.getMessage());
        }
    }

    private static boolean isWildcard(String host) {
        return host.matches("[0.:\\[\\]]+");
    }

    /** Parses {@code n1=a,n2=b}. Throws {@link IllegalArgumentException} for any other text. */
    static Map<NodeId, String> parseZones(String text, List<NodeId> hosts) {
        Map<NodeId, String> parsed = new TreeMap<>();
        for (String entry : AddressList.entriesOf("--zones", text, "n1=zone")) {
            String[] parts = entry.split("=", -1);
            if (parts.length != 2 || !parts[1].matches("\\p{Graph}{1," + PlannedHost.NAME_LENGTH_MAX + "}")) {
                throw new IllegalArgumentException("--zones: '" + FailureText.printable(entry) + "' is not of the form"
                        + " n1=zone, with 1 to " + PlannedHost.NAME_LENGTH_MAX + " ASCII characters");
            }
            NodeId host = hosts.stream()
                    .filter(each -> each.toString().equals(parts[0]))
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException(
                            "--zones: '" + FailureText.printable(parts[0]) + "' is not among the cluster's " + hosts));
            if (parsed.put(host, parts[1]) != null) {
                throw new IllegalArgumentException("--zones: " + host + " appears twice");
            }
        }
        return parsed;
    }
}
