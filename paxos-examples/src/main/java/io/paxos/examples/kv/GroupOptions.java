// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static io.paxos.examples.cli.BadFlagException.checkFlag;
import static io.paxos.examples.cli.BadFlagException.readFlags;

import io.paxos.examples.cli.BadFlagException;
import io.paxos.examples.cli.ClusterOption;
import io.paxos.examples.cli.OptionRange;
import io.paxos.examples.kv.cluster.HostCapacity;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.host.placement.PlacementSettings;
import io.paxos.model.ClusterId;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.internal.connect.Address;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of {@code server} for a cluster with many groups. */
public final class GroupOptions {

    private static final Logger LOG = Loggers.of(GroupOptions.class);

    private static final Pattern SHELL_SYNTAX = Pattern.compile("[$`\"'%{}<>;&|\\\\]|^#");

    /**
     * The checked options.
     *
     * @param count the number of groups
     * @param replicasPerHost an estimate, by which the host divides its memory and its files
     * @param redisAddress the address to which other hosts redirect clients
     */
    public record Settings(
            int count,
            int replicas,
            Map<NodeId, String> zones,
            boolean restoring,
            int replicasPerHost,
            Address redisAddress,
            boolean listsAllGroups,
            boolean isCrossSlot,
            @Nullable Integer meteredGroupsMax) {

        /** Refuses a founding with a mistake that would be permanent. Any other start only warns about its limits. */
        public void check(HostCapacity capacity, int hosts, boolean isOnDisk, boolean isFounding)
                throws LastingFailure {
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

    @Mixin
    private FoundingOptions founding = new FoundingOptions();

    @Option(names = "--advertise-redis", paramLabel = "HOST:PORT")
    private @Nullable Address redisAddress;

    @Option(names = "--list-all-groups")
    private boolean listsAllGroups;

    @Option(names = "--cross-slot")
    private boolean isCrossSlot;

    @Option(names = "--metered-groups-max", paramLabel = "N")
    private @Nullable Integer meteredGroupsMax;

    boolean isEnabled() {
        return founding.isEnabled();
    }

    /**
     * Checks the options that do not depend on the hosts.
     *
     * @param singleLogOptions the given options that only a single log has
     */
    void validate(ClusterId name, List<String> singleLogOptions) {
        founding.validate(name);
        if (!isEnabled()) {
            checkFlag(redisAddress == null, "--advertise-redis needs --groups");
            checkFlag(meteredGroupsMax == null, "--metered-groups-max needs --groups");
            checkFlag(!listsAllGroups, "--list-all-groups needs --groups");
            return;
        }
        OptionRange.requireIfSet("--metered-groups-max", meteredGroupsMax, 0, PlacementSettings.GROUPS_MAX);
        if (!singleLogOptions.isEmpty()) {
            throw new BadFlagException(singleLogOptions.get(0) + " is for one log; omit it with --groups."
                    + " Use --replicas, and 'group move' to choose hosts and leaders");
        }
    }

    FoundingOptions founding() {
        return founding;
    }

    /**
     * Returns null without {@code --groups}.
     *
     * @param bound the address of the Redis port
     * @param memberHost the host of the member address
     */
    @Nullable
    Settings settings(ClusterOption hosts, Address bound, String memberHost) {
        if (!isEnabled()) {
            return null;
        }
        int groups = founding.groups();
        int hostCount = Math.max(founding.replicas(), hosts.voters().size());
        Address reached = isWildcard(bound.host()) ? new Address(memberHost, bound.port()) : bound;
        if (redisAddress != null && isWildcard(redisAddress.host())) {
            throw new BadFlagException("--advertise-redis: clients cannot connect to " + redisAddress);
        }
        return new Settings(
                groups,
                founding.replicas(),
                readFlags(() -> founding.zonesOf(hosts)),
                founding.isRestoring(),
                (groups * founding.replicas() + hostCount - 1) / hostCount,
                Objects.requireNonNullElse(redisAddress, reached),
                listsAllGroups,
                isCrossSlot,
                meteredGroupsMax);
    }

    private static boolean isWildcard(String host) {
        return host.matches("[0.:\\[\\]]+");
    }
}
