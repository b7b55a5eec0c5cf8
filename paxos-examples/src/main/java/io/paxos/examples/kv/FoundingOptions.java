// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static io.paxos.examples.cli.BadFlagException.checkFlag;
import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.examples.cli.BadFlagException;
import io.paxos.examples.cli.ClusterOption;
import io.paxos.examples.cli.OptionRange;
import io.paxos.internal.host.placement.PlacementSettings;
import io.paxos.internal.host.placement.PlannedHost;
import io.paxos.internal.model.GroupName;
import io.paxos.model.ClusterId;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.internal.connect.AddressList;
import io.paxos.transport.netty.internal.connect.FailureText;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options with which all hosts found a cluster with groups. */
final class FoundingOptions {
    private static final int REPLICAS_DEFAULT = 3;

    @Option(names = "--groups", paramLabel = "N", descriptionKey = "founding.groups")
    private @Nullable Integer groups;

    @Option(names = "--replicas", paramLabel = "N")
    private @Nullable Integer replicas;

    @Option(names = "--zones", paramLabel = "ZONES")
    private @Nullable String zones;

    @Option(names = "--restoring")
    private boolean restoring;

    boolean isEnabled() {
        return groups != null;
    }

    /** Call it only with {@code --groups}. */
    int groups() {
        return Objects.requireNonNull(groups);
    }

    int replicas() {
        return replicas == null ? REPLICAS_DEFAULT : replicas;
    }

    boolean isRestoring() {
        return restoring;
    }

    /** @throws IllegalArgumentException if the option is malformed, or names another host */
    Map<NodeId, String> zonesOf(ClusterOption hosts) {
        return zones == null ? Map.of() : parseZones(zones, hosts.voters());
    }

    /** Checks the options that do not depend on the hosts. */
    void validate(ClusterId name) {
        if (groups == null) {
            if (replicas != null || zones != null || restoring) {
                String option = replicas != null ? "--replicas" : zones != null ? "--zones" : "--restoring";
                throw new BadFlagException(option + " needs --groups");
            }
            return;
        }
        OptionRange.require("--groups", groups, 1, PlacementSettings.GROUPS_MAX);
        checkFlag(List.of(1, 3, 5).contains(replicas()), "--replicas: " + replicas + " is not 1, 3 or 5");
        checkFlag(
                name.name().length() <= GroupName.CLUSTER_LENGTH_MAX,
                "--cluster-name: use at most " + GroupName.CLUSTER_LENGTH_MAX + " characters with --groups");
    }

    /** After the first start, the list of hosts may be too short to found a cluster. */
    boolean mustJoin(ClusterOption hosts, boolean isFirstStart) {
        return isEnabled() && !isFirstStart && !fits(hosts);
    }

    private boolean fits(ClusterOption hosts) {
        return hosts.voters().size() >= replicas();
    }

    /** @throws IllegalArgumentException if these hosts are too few */
    void requireFits(ClusterOption hosts) {
        if (!fits(hosts)) {
            throw new IllegalArgumentException("--cluster: " + hosts.voters() + " are too few for " + replicas()
                    + " replicas of each group; add hosts, or set --replicas");
        }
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
            checkArgument(parsed.put(host, parts[1]) == null, "--zones: " + host + " appears twice");
        }
        return parsed;
    }
}
