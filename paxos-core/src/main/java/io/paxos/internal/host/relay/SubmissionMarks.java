// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.relay;

import io.paxos.internal.group.exchange.ExchangeCodec;
import io.paxos.internal.group.exchange.ExchangeCommand.Part;
import io.paxos.internal.group.exchange.ExchangeCommand.Submission;
import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.internal.host.placement.HostRecord;
import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.model.Membership;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Adds to a transaction what only a host knows: the version of the exchange, and whether its last
 * group serves. So clients of every release get the same rules. Thread-safe.
 */
public record SubmissionMarks(NodeId self, RelayPorts ports) {

    /** Encodes a submission with this host's marks, which replace any others. They do not change its size. */
    public byte[] encode(Submission submission) {
        List<Part> parts = submission.parts();
        boolean isVersion2 = allowsVersion2();
        boolean mayDelegate =
                isVersion2 && parts.size() == 2 && seemsToServe(parts.get(1).group());
        return ExchangeCodec.encode(new Submission(parts, submission.seniority(), mayDelegate), isVersion2);
    }

    boolean allowsVersion2() {
        return ports.writesExchange2() && ports.placement().settings() != null;
    }

    /** A wrong answer costs only time: the coordinator's lock stays until the deciding group answers. */
    private boolean seemsToServe(int group) {
        Placement placement = ports.placement();
        GroupRecord listed = placement.groups().get(group);
        GroupRecord.Log log = listed == null ? null : listed.log();
        if (log == null) {
            return false;
        }
        Membership members = log.settled();
        List<MemberId> running = members.voters().stream()
                .filter(voter -> runs(group, placement.hosts().get(voter.node())))
                .toList();
        return members.isPhase2Quorum(members.votersAmong(running));
    }

    private boolean runs(int group, @Nullable HostRecord host) {
        return host != null
                && (host.node().equals(self) || ports.isReachable(host.node()))
                && !host.failures().mayInclude(group);
    }
}
