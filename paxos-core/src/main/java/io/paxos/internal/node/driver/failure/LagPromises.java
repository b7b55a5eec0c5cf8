// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.failure;

import io.paxos.internal.message.Message;
import io.paxos.internal.message.Skip;
import io.paxos.internal.model.Command;
import io.paxos.internal.node.apply.ApplyTask;
import io.paxos.internal.node.driver.EffectExecutor;
import io.paxos.internal.node.driver.FrameSender;
import io.paxos.internal.node.driver.LeaderMonitor;
import io.paxos.internal.node.driver.PauseAwareClock;
import io.paxos.internal.node.driver.WorkerPorts;
import io.paxos.internal.node.failure.FailedCall;
import io.paxos.internal.node.failure.FailureNotice;
import io.paxos.internal.protocol.Event;
import io.paxos.internal.protocol.Timing;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Lets a skip proceed without a member that is far behind. Suppose A and B fail at slot 900, while C fetches the state.
 * C would need minutes to fail there too, and with a store, A and B cannot even copy their state. So they ask C, which
 * stores a promise not to try the command, and sends the same notice as they do.
 *
 * <p>Used only by the driver's thread.
 */
public final class LagPromises {

    private final MemberId self;
    private final EffectExecutor core;
    private final PauseAwareClock clock;
    private final FrameSender outbox;
    private final LeaderMonitor leaderMonitor;
    private final WorkerPorts workers;
    private final SkipExchange skips;
    private final long boot;
    private final long retryMillis;

    /** When each member may be asked again about the current call. */
    private final Map<NodeId, Long> askAtMillis = new TreeMap<>();

    /** The last call that this node was asked about. Several members ask, and one notice suffices. */
    private @Nullable Skip requested;

    private long answerAtMillis;

    LagPromises(
            MemberId self,
            EffectExecutor core,
            PauseAwareClock clock,
            FrameSender outbox,
            LeaderMonitor leaderMonitor,
            WorkerPorts workers,
            Timing timing,
            SkipExchange skips,
            long boot) {
        this.self = self;
        this.core = core;
        this.clock = clock;
        this.outbox = outbox;
        this.leaderMonitor = leaderMonitor;
        this.workers = workers;
        this.skips = skips;
        this.boot = boot;
        this.retryMillis = timing.electionTimeoutMinMillis();
    }

    // ---- a member that has failed -----------------------------------------------------------------------------

    /** Asks the members from time to time. */
    void ask(List<NodeId> lagging, FailedCall call) {
        long nowMillis = clock.iterationMillis();
        for (NodeId member : lagging) {
            if (nowMillis >= askAtMillis.getOrDefault(member, nowMillis)) {
                askAtMillis.put(member, nowMillis + retryMillis);
                outbox.send(member, new Message.FailedAt(call.skip().position()));
            }
        }
    }

    /** Passes the decision to the members that were asked, because they cannot read it in the log yet. */
    void onSkipped(Skip decided) {
        askAtMillis.keySet().forEach(member -> skips.announce(member, List.of(decided)));
    }

    void onIncidentEnded() {
        askAtMillis.clear();
    }

    // ---- a member that lags -----------------------------------------------------------------------------------

    public void onRequest(Message.FailedAt request) {
        var call = new Skip(request.position(), 0, "");
        long nowMillis = clock.iterationMillis();
        if (!self.isWitness() && (!call.equals(requested) || nowMillis >= answerAtMillis)) {
            requested = call;
            answerAtMillis = nowMillis + retryMillis / 2;
            workers.recover(new ApplyTask.Promise(call));
        }
    }

    /** Reports that the promise is stored. If the notice gets lost, the other members ask again. */
    public void onPromised(Skip call, FailureNotice.Kind kind) {
        if (leaderMonitor.takesCommands()) {
            Command notice = new FailureNotice(kind, self, boot, call).toCommand();
            core.stepAndDrain(new Event.CommandsSubmitted(List.of(notice)));
        }
    }
}
