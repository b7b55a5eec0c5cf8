// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.client;

import io.paxos.internal.model.HoldName;
import io.paxos.internal.node.driver.read.LogAnswer;
import io.paxos.internal.node.driver.read.LogRead;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.node.SimulatedProcess;
import io.paxos.internal.simulation.world.SimulatedCluster;
import io.paxos.model.Position;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One reader of the log. It requests one page at a time, changes nodes, and sometimes returns to an old position. It
 * may hold its position on all nodes.
 */
final class SimulatedLogReader extends PagedReader {
    private static final long WAIT_MILLIS_MAX = 200;
    private static final long TIMEOUT_MILLIS = 200;
    private static final long FAST_PAUSE_MICROS_MAX = 4_000;
    private static final long SLOW_PAUSE_MICROS_MAX = 600_000;
    private static final long RETRY_MICROS = 10_000;
    private static final int INDEX_MAX = 4;

    private final long pauseMicrosMax;
    private final int rewindOneIn;

    private SimulatedNode node;

    SimulatedLogReader(SimulatedCluster cluster, LogChecks checks, HoldName name, SplittableRandom random) {
        super(cluster, checks, name, random);
        this.pauseMicrosMax = random.nextInt(3) == 0 ? SLOW_PAUSE_MICROS_MAX : FAST_PAUSE_MICROS_MAX;
        this.rewindOneIn = 4 << random.nextInt(6);
        this.holdOneIn = random.nextBoolean() ? 0 : 1 << random.nextInt(6);
        this.node = cluster.nodes().get(0);
    }

    @Override
    void start() {
        stepAfter(random.nextLong(1, SLOW_PAUSE_MICROS_MAX));
    }

    @Override
    void step() {
        if (random.nextInt(8) == 0) {
            node = cluster.drawNode(random);
        }
        if (!isFinishing() && random.nextInt(rewindOneIn) == 0) {
            from = new Position(random.nextLong(1, from.slot() + 1), random.nextInt(INDEX_MAX));
        }
        SimulatedNode asked = node;
        SimulatedProcess process = asked.process();
        if (process == null) {
            retryElsewhere();
            return;
        }
        Consumer<Runnable> ifCurrent = unlessAbandoned(Runnable::run);
        Position requested = from;
        long waitMillis = random.nextLong(WAIT_MILLIS_MAX);
        process.enqueue(driver -> driver.readLog(new LogRead(requested.slot(), waitMillis, TIMEOUT_MILLIS, answer -> {
            checks.checkAnswer(asked, requested.slot(), answer, driver.log().firstSlot());
            // The node continues before the reader decodes the page, as with a real reader's thread.
            cluster.scheduler().after(random.nextLong(1, FAST_PAUSE_MICROS_MAX), () -> {
                boolean isReadable =
                        asked.process() == process || process.events().isEmpty();
                Position next = answer instanceof LogAnswer.Slots slots && isReadable
                        ? checks.checkPage(asked, process, requested, slots.slice())
                        : null;
                ifCurrent.accept(() -> onAnswer(answer, next));
            });
        })));
        runUnlessAbandoned(1_000 * (waitMillis + 2 * TIMEOUT_MILLIS), this::retryElsewhere);
    }

    private void retryElsewhere() {
        node = cluster.drawNode(random);
        stepAfter(RETRY_MICROS);
    }

    /** @param next the position after the page, or null without one */
    private void onAnswer(LogAnswer answer, @Nullable Position next) {
        if (next != null) {
            continueFrom(next);
        } else if (answer instanceof LogAnswer.Trimmed trimmed && (isFinishing() || random.nextBoolean())) {
            continueFrom(new Position(trimmed.firstSlot(), 0));
        } else {
            retryElsewhere();
        }
    }

    private void continueFrom(Position next) {
        from = next;
        if (holdOneIn > 0 && random.nextInt(holdOneIn) == 0) {
            if (random.nextInt(4) == 0) {
                releaseHold();
            } else {
                cluster.nodes().forEach(each -> requestHold(each, next.slot()));
            }
        }
        stepAfter(random.nextLong(1, isFinishing() ? FAST_PAUSE_MICROS_MAX : pauseMicrosMax));
    }

    @Override
    void releaseHold() {
        cluster.nodes().forEach(each -> checks.release(each, name));
    }

    private void requestHold(SimulatedNode target, long slot) {
        SimulatedProcess process = target.process();
        if (process == null) {
            return;
        }
        RetentionPromises promises = checks.promisesOf(target);
        long request = promises.onHoldRequested(name, slot);
        process.enqueue(driver -> driver.log().hold(name, slot, answer -> {
            checks.checkAnswer(target, slot, answer, driver.log().firstSlot());
            if (answer instanceof LogAnswer.Done) {
                promises.onHoldAcknowledged(request, name, slot);
            }
        }));
    }
}
