// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import io.paxos.CommandToken;
import io.paxos.Outcome;
import io.paxos.internal.node.apply.ReadTask;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.simulation.client.SimulatedReads;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.node.SimulatedProcess;
import io.paxos.internal.tables.batch.CallEnd;
import io.paxos.internal.tables.batch.PendingBatch;
import io.paxos.internal.tables.batch.UpdateAttempt;
import io.paxos.internal.tables.batch.UpdateBatcher;
import io.paxos.internal.tables.batch.UpdateCall;
import io.paxos.internal.tables.runtime.ReadCaptures;
import io.paxos.internal.tables.state.BatchSender;
import io.paxos.internal.tables.state.RowKeys;
import io.paxos.internal.tables.state.StateCapture;
import io.paxos.internal.tables.state.TableReplica;
import io.paxos.typed.Codec;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The tables of one simulated process. It gives the production batcher virtual time instead of a thread. Any step can
 * be delayed, a function can be slow, and an outcome can be unknown or lose its result.
 */
final class SimulatedTables implements SimulatedCaller {
    private static final long TICK_MICROS = 20_000;

    private final TableRun run;
    private final SimulatedNode node;
    private final SimulatedProcess process;
    private final SplittableRandom random;
    private final BatchSender sender;
    private final UpdateBatcher batcher;
    private final TableDeclarations declarations = new TableDeclarations(job -> {});

    private boolean isRunning;

    SimulatedTables(TableRun run, SimulatedNode node, BatchSender sender, SplittableRandom random) {
        this.run = run;
        this.node = node;
        this.process = node.process();
        this.sender = sender;
        this.random = random;
        int smallBytes = run.hasIndexes() ? 2_000 : 600; // A catalog must fit into one command.
        this.batcher = new UpdateBatcher(Math.min(run.commandBytesMax(), random.nextBoolean() ? smallBytes : 100_000));
        tick();
    }

    boolean runsOn(SimulatedProcess other) {
        return process == other;
    }

    TableReplica replica() {
        return ((TableRun.ObservedReplica) process.stateMachine()).replica;
    }

    private long nowMillis() {
        return run.cluster.nowMicros() / 1_000;
    }

    /** Runs a step after a delay, unless the process has ended. */
    void after(long micros, Runnable step) {
        run.cluster.scheduler().after(micros, () -> {
            if (process.isDead()) {
                return;
            }
            step.run();
            batcher.drainEnded().forEach(call -> ((ReportingCall) call).report());
            if (!isRunning && batcher.prepare()) {
                isRunning = true;
                after(drawDelay(), this::open);
            }
        });
    }

    private long drawDelay() {
        return run.hasFaults() && random.nextInt(100) == 0 ? random.nextLong(800_000) : random.nextLong(1, 300);
    }

    private void tick() {
        for (UpdateBatcher.Lookup lookup : batcher.tick(nowMillis())) {
            CommandToken token = lookup.token();
            var command = new CommandOutcome.Unknown(token.session(), token.boot(), token.sequence(), "", false);
            process.lookUpOutcome(command, drawTimeout(lookup.batch()), outcome -> deliver(lookup.batch(), outcome));
        }
        after(TICK_MICROS, () -> {
            checkTurn();
            tick();
        });
    }

    private void checkTurn() {
        if (replica().hasActiveTurn(sender.node())) {
            batcher.onActiveTurn(nowMillis());
        }
    }

    @Override
    public void update(TableHistory.Call call, long timeoutMillis) {
        var update = new Update(call, nowMillis() + timeoutMillis);
        after(1, () -> batcher.add(update));
    }

    @Override
    public void read(TableHistory.Call call, long timeoutMillis) {
        var caller = new SimulatedReads.Caller(
                RowKeys.prefixOf("a"),
                (result, slot) -> after(1, () -> {
                    if (result == null) {
                        run.onEnd(call, TableHistory.End.NO_EFFECT, null);
                        return;
                    }
                    try (var capture = new ReadCaptures(replica(), 1).open()) {
                        Rows rows = new Rows(declarations, capture, table -> {});
                        run.onEnd(
                                call, TableHistory.End.ANSWERED, call.script.run(TableScript.storeOf(rows), () -> {}));
                    }
                }));
        process.read(new ReadTask(ReadTask.Kind.LINEARIZABLE, 0, 0, timeoutMillis, caller), caller);
    }

    private void open() {
        StateCapture capture = replica().capture();
        batcher.open(capture, nowMillis());
        runNext(capture);
    }

    private void runNext(StateCapture capture) {
        UpdateAttempt attempt = batcher.next(nowMillis());
        if (attempt == null) {
            replica().discard(capture);
            isRunning = false;
            send(batcher.close());
            return;
        }
        attempt.run();
        if (attempt.isDetached()) {
            after(random.nextLong(1, 400_000), () -> send(batcher.finishDetached(attempt)));
        } else {
            after(random.nextLong(1, 100), () -> {
                batcher.finish(attempt);
                runNext(capture);
            });
        }
    }

    private void detachSometimes(UpdateAttempt attempt) {
        if (run.hasFaults() && !attempt.isDetached() && random.nextInt(80) == 0) {
            isRunning = false;
            send(batcher.detach(attempt, nowMillis()));
        }
    }

    private void send(@Nullable PendingBatch batch) {
        if (batch != null) {
            byte[] command = batch.encode(sender);
            after(drawDelay(), () -> run.submit(node, command, drawTimeout(batch), outcome -> deliver(batch, outcome)));
        }
    }

    private long drawTimeout(PendingBatch batch) {
        return run.hasFaults() && random.nextInt(10) == 0 ? random.nextLong(1, 20) : batch.timeoutMillis(nowMillis());
    }

    private void deliver(PendingBatch batch, CommandOutcome outcome) {
        boolean losesResult = run.hasFaults() && random.nextInt(40) == 0;
        Outcome translated = translate(losesResult ? outcome.withoutResult() : outcome);
        after(random.nextLong(1, 300), () -> {
            batcher.onOutcome(batch, translated);
            checkTurn();
        });
    }

    static Outcome translate(CommandOutcome outcome) {
        if (outcome instanceof CommandOutcome.Applied applied) {
            return new Outcome.Done(applied.result(), applied.position());
        }
        if (outcome instanceof CommandOutcome.Refused refused) {
            return new Outcome.Refused(Outcome.Reason.valueOf(refused.reason().name()), refused.detail());
        }
        if (outcome instanceof CommandOutcome.Unknown unknown && unknown.sequence() > 0) {
            var token = new CommandToken(unknown.session(), unknown.boot(), unknown.sequence());
            return new Outcome.Unknown(Optional.of(token), unknown.detail());
        }
        return outcome instanceof CommandOutcome.ResultGone
                ? new Outcome.DoneResultGone(Optional.empty())
                : new Outcome.Unknown(Optional.empty(), "the node has failed");
    }

    /** Runs an update that is no part of the history. */
    void submit(Function<UpdateAttempt, Object> function, long timeoutMillis, Consumer<CallEnd> listener) {
        var call = new ReportingCall(nowMillis() + timeoutMillis, false) {
            @Override
            protected Object run(UpdateAttempt attempt) {
                return function.apply(attempt);
            }

            @Override
            void report() {
                listener.accept(end());
            }
        };
        after(1, () -> batcher.add(call));
    }

    private abstract static class ReportingCall extends UpdateCall {
        ReportingCall(long deadlineMillis, boolean runsTwice) {
            super(deadlineMillis, runsTwice);
        }

        abstract void report();
    }

    private final class Update extends ReportingCall {
        private final TableHistory.Call call;

        Update(TableHistory.Call call, long deadlineMillis) {
            super(deadlineMillis, random.nextInt(10) == 0);
            this.call = call;
        }

        @Override
        protected Object run(UpdateAttempt attempt) {
            Function<Rows, String> function = rows -> {
                if (call.script.writes() || call.request != null) {
                    rows.emit(Codec.LONG, run.history.onRun(call));
                }
                return call.script.run(TableScript.storeOf(rows), () -> detachSometimes(attempt));
            };
            if (call.request != null) {
                // Nodes see the switch of formats at different times.
                boolean isCompact = (call.id + call.runMillis.size()) % 2 == 0;
                function = new StoredRequest<>(call.request, "", Codec.STRING).around(function, attempt, isCompact);
            }
            return function.apply(new Rows(declarations, attempt, table -> {}));
        }

        @Override
        void report() {
            run.onEnd(call, end());
        }
    }
}
