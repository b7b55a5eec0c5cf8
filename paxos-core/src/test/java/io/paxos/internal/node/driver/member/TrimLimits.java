// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.member;

import io.paxos.internal.message.Message.DurableProgress;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.FoundingPlan;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.node.apply.RestorePoint;
import io.paxos.internal.node.driver.DriverOptions;
import io.paxos.internal.node.driver.RecordLog;
import io.paxos.internal.node.driver.TurnedNode;
import io.paxos.internal.node.driver.command.SubmissionLimiter;
import io.paxos.internal.protocol.ProtocolLimits;
import io.paxos.internal.protocol.StartMode;
import io.paxos.internal.protocol.Timing;
import io.paxos.model.MemberId;
import java.util.Map;
import java.util.Set;

/** Asks the {@link WitnessLog} of a new driver how much log its member may delete. */
public final class TrimLimits {
    private TrimLimits() {}

    /**
     * Returns the highest floor for a member whose snapshots cover all its known-chosen slots.
     *
     * @param reports the durable commit index that each other member has reported
     */
    public static long floorOf(
            MemberId self, MembershipHistory history, long knownChosen, Map<MemberId, Long> reports) {
        RecordLog log = new RecordLog();
        var node = new TurnedNode(
                log,
                log.recover(self, 1),
                new RestorePoint(knownChosen, 0, 0),
                FoundingPlan.of(history.current()),
                StartMode.FOUND,
                DriverOptions.of(Timing.DEFAULT, ProtocolLimits.DEFAULT, 1 << 20, 1 << 20, 30_000),
                new SubmissionLimiter(1, 1),
                1,
                1,
                Set.of());
        WitnessLog witnessLog = node.driver.snapshots().witnessLog();
        witnessLog.onHistory(history);
        reports.forEach((from, slot) -> witnessLog.onProgress(from, new DurableProgress(slot, 1, Ballot.NONE, 0, 0)));
        return witnessLog.limit(knownChosen);
    }
}
