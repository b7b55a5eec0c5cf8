// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import io.paxos.internal.message.FrameFormat;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.node.apply.RestorePoint;
import io.paxos.internal.node.client.RetryBackoff;
import io.paxos.internal.node.driver.command.CommandFeeder;
import io.paxos.internal.node.driver.command.NodeSession;
import io.paxos.internal.node.driver.command.SubmissionLimiter;
import io.paxos.internal.node.driver.member.MemberDuties;
import io.paxos.internal.protocol.Replica;
import io.paxos.model.MemberId;
import io.paxos.model.SessionId;
import java.util.SplittableRandom;

/**
 * Assembles the lower layer of a {@link Driver}: the core, and the parts that carry a command to it and from it. They
 * know nothing of snapshots, reads and {@link MemberDuties}, which are built on them.
 */
public final class DriverParts {
    public final Replica replica;
    public final MemberId self;
    public final DriverOptions options;
    public final DriverPorts ports;
    public final WorkerPorts workers;
    public final PauseAwareClock clock;
    public final FrameFilter filter;
    public final DiskMonitor disk;
    public final FrameSender outbox;
    public final DriverTime time;
    public final ForcedMark mark;
    public final EffectExecutor core;
    public final LeaderMonitor leaderMonitor;
    public final ApplyFeed feed;
    final BriefIterations brief;
    public final NodeSession session;
    public final CommandFeeder commandFeeder;

    DriverParts(
            Replica replica,
            DurableState recovered,
            RestorePoint restored,
            DriverOptions options,
            SubmissionLimiter limiter,
            DriverPorts ports,
            WorkerPorts workers,
            long seed) {
        this.replica = replica;
        this.self = recovered.self();
        this.options = options;
        this.ports = ports;
        this.workers = workers;
        long heartbeatMillis = options.timing().heartbeatMillis();
        this.clock = new PauseAwareClock(options.timing().electionTimeoutMinMillis(), heartbeatMillis);
        this.filter = new FrameFilter(self.node(), peer -> ports.frameVersion(peer) >= FrameFormat.MEMBERSHIP_VERSION);
        this.disk = new DiskMonitor(options, clock);
        this.outbox = new FrameSender(recovered, ports);
        this.time = new DriverTime(self.node(), outbox::send);
        this.mark = new ForcedMark(recovered, clock);
        this.core = new EffectExecutor(replica, self, outbox, time, disk, mark, ports, workers);
        this.leaderMonitor = new LeaderMonitor(self, clock, heartbeatMillis);
        this.feed = new ApplyFeed(
                restored.slot(),
                recovered.knownChosen(),
                options.applyBacklogBytesMax(),
                options.limits().pageBytesMax(),
                options.limits().pageSlotsMax());
        this.brief = new BriefIterations(disk, feed, options.timing().tickMillis());
        // Commands travel in chunks. A leader accepts a chunk only as a whole, so it must fit into the leader's queue.
        int chunkBytesMax =
                (int) Math.min(options.limits().pageBytesMax(), options.limits().pendingBytesMax());
        this.session = new NodeSession(
                SessionId.ofNode(self),
                recovered.boot(),
                new SplittableRandom(seed + 3).nextLong(1, Long.MAX_VALUE),
                chunkBytesMax,
                limiter,
                new RetryBackoff(options.retryMillis(), options.retryMillisMax(), seed));
        this.commandFeeder = new CommandFeeder(core, session, clock, chunkBytesMax, options.timing());
    }
}
