// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.cluster;

import io.paxos.HostLayout;
import io.paxos.PaxosHost;
import io.paxos.examples.login.UsersFile;
import io.paxos.internal.facade.EndpointStatus;
import io.paxos.model.NodeId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reports hosts whose users differ from this host's. Each host publishes a checksum of its users in the layout. A host
 * of an older release publishes none, and is not compared. Also reports a right that does not fit the layout. One
 * thread calls {@link #publish}.
 */
final class UsersComparison implements EndpointStatus {

    /** The status page omits a service whose name begins with a dot. */
    private static final String SERVICE = ".users";

    private static final String NO_USERS = "none";

    private final PaxosHost<?> host;
    private final @Nullable UsersFile users;
    private String published = "";

    UsersComparison(PaxosHost<?> host, @Nullable UsersFile users) {
        this.host = host;
        this.users = users;
    }

    private String checksum() {
        return users == null ? NO_USERS : users.checksum();
    }

    /** Publishes a changed checksum. A cluster without any users publishes nothing. */
    void publish() {
        String current = checksum();
        if (!current.equals(published) && (users != null || !differingHosts().isEmpty())) {
            published = current;
            host.advertise(SERVICE, current);
        }
    }

    private List<NodeId> differingHosts() {
        String own = checksum();
        return host.layout().hosts().stream()
                .filter(other -> !other.addresses().getOrDefault(SERVICE, own).equals(own))
                .map(HostLayout::node)
                .filter(other -> !other.equals(host.node()) && host.isReachable(other))
                .toList();
    }

    @Override
    public Optional<Instant> certificateExpiry() {
        return Optional.empty();
    }

    @Override
    public List<String> problems() {
        List<String> problems = new ArrayList<>();
        List<NodeId> others = differingHosts();
        if (!others.isEmpty()) {
            problems.add("the users of " + others + " differ from those of " + host.node()
                    + ": give every host the same --users file");
        }
        if (users != null) {
            users.describeIdleRight(host.layout()).ifPresent(problems::add);
        }
        return problems;
    }
}
