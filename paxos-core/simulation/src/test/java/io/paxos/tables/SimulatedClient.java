// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import static org.junit.jupiter.api.Assertions.assertSame;

import io.paxos.Outcome;
import io.paxos.OverloadedException;
import io.paxos.PaxosException;
import io.paxos.ReadLevel;
import io.paxos.ReadResult;
import io.paxos.internal.node.apply.ReadTask;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.simulation.client.SimulatedReads;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.tables.batch.CallFailures;
import io.paxos.internal.tables.batch.RemoteUpdate;
import io.paxos.internal.tables.batch.UpdateAttempt;
import io.paxos.internal.tables.batch.UpdateCall;
import io.paxos.internal.tables.remote.RemoteRows;
import io.paxos.internal.tables.remote.TableQuery;
import io.paxos.internal.tables.state.BatchSender;
import io.paxos.typed.Codec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One call of a remote client, which can crash, pause, and lose its connection at any step.
 *
 * <p>The simulator has no thread that could wait for an answer. So a function that needs one is ended, and runs again
 * with all answers so far when that one has arrived. Together, those replays are one run of the function.
 */
final class SimulatedClient implements SimulatedCaller {
    private static final long QUERY_TIMEOUT_MILLIS = 300;
    private static final long PAUSE_MICROS = 20_000;

    private final TableRun run;
    private final SplittableRandom random;
    private final TableDeclarations declarations = new TableDeclarations(_ -> {});
    private boolean hasEnded;

    SimulatedClient(TableRun run, SplittableRandom random) {
        this.run = run;
        this.random = random;
    }

    private boolean draws(int oneIn) {
        return run.hasFaults() && random.nextInt(oneIn) == 0;
    }

    private long drawDelay() {
        return draws(30) ? random.nextLong(1, 1_000_000) : random.nextLong(1, 2_000);
    }

    /** Runs a step of the client after a delay, unless it has crashed. */
    private void later(long micros, Runnable step) {
        run.cluster.scheduler().after(micros, () -> {
            if (!hasEnded && draws(150)) {
                hasEnded = true;
                count("RemoteCrash");
            }
            if (!hasEnded) {
                step.run();
            }
        });
    }

    private void count(String event) {
        run.ends.merge(event, 1, Integer::sum);
    }

    private @Nullable SimulatedNode drawMember() {
        List<SimulatedNode> members = run.cluster.liveMembers().stream()
                .filter(node -> node.isUp() && !node.isWitness() && (run.hasFaults() || node.mustServeClients()))
                .toList();
        return members.isEmpty() ? null : members.get(random.nextInt(members.size()));
    }

    @Override
    public void read(TableHistory.Call call, long timeoutMillis) {
        new FunctionRun(ReadLevel.LINEARIZABLE) {
            private String answer = "";

            @Override
            void runIn(RemoteRows state) {
                try {
                    answer = view(call, new Rows(declarations, state, _ -> {}));
                } catch (PaxosException failed) {
                    assertSame(state.failure(), failed);
                }
            }

            @Override
            void onEnd(RemoteRows state) {
                boolean isAnswered = state.failure() == null;
                run.onEnd(call, isAnswered ? TableHistory.End.ANSWERED : TableHistory.End.NO_EFFECT, answer);
            }
        }.replay();
    }

    private String view(TableHistory.Call call, Rows rows) {
        try {
            String answer = call.script.run(TableScript.storeOf(rows), () -> {});
            run.history.onView(call.script, answer);
            return answer;
        } catch (TableScript.Refusal refusal) {
            run.history.onView(call.script, refusal.getMessage());
            throw refusal;
        }
    }

    @Override
    public void update(TableHistory.Call call, long timeoutMillis) {
        var update = new ScriptUpdate(call, run.cluster.nowMicros() / 1_000 + timeoutMillis);
        later(1, update::runAgain);
        later(1_000 * timeoutMillis, () -> {
            update.remote.giveUp("its timeout has passed");
            update.continueAfter(1);
        });
    }

    private final class ScriptUpdate extends UpdateCall {
        private final TableHistory.Call call;
        private final RemoteUpdate remote =
                new RemoteUpdate(this, random.nextInt(BatchSender.REMOTE_NUMBER_MIN, Integer.MAX_VALUE));

        /** That of the present run, or -1. */
        private long event;

        ScriptUpdate(TableHistory.Call call, long deadlineMillis) {
            super(deadlineMillis, false);
            this.call = call;
        }

        @Override
        protected Object run(UpdateAttempt attempt) {
            Function<Rows, String> function = rows -> {
                if (call.script.writes() || call.request != null) {
                    event = event < 0 ? run.history.onRun(call) : event;
                    rows.emit(Codec.LONG, event);
                }
                return view(call, rows);
            };
            if (call.request != null) {
                function = new StoredRequest<>(call.request, "", Codec.STRING).around(function, attempt, true);
            }
            return function.apply(new Rows(declarations, attempt, _ -> {}));
        }

        void runAgain() {
            event = -1;
            new FunctionRun(ReadLevel.LOCAL) {
                @Override
                void runIn(RemoteRows state) {
                    var _ = remote.run(state, run.commandBytesMax());
                }

                @Override
                void onEnd(RemoteRows state) {
                    submit(state);
                }
            }.replay();
        }

        private void submit(RemoteRows state) {
            RuntimeException failure = state.failure();
            SimulatedNode node = drawMember();
            if (failure != null) {
                remote.onReadFailure(failure);
            }
            byte[] command = failure != null || node == null
                    ? null
                    : remote.send(0, state.version(), state.settings().retentionMillis());
            if (command == null) {
                continueAfter(PAUSE_MICROS);
                return;
            }
            long timeoutMillis = draws(10) ? random.nextLong(1, 20) : 60_000;
            run.cluster.scheduler().after(drawDelay(), () -> {
                if (node.isUp()) {
                    run.submit(node, command, timeoutMillis, outcome -> later(drawDelay(), () -> onOutcome(outcome)));
                }
            });
        }

        private void onOutcome(CommandOutcome outcome) {
            boolean pauses = remote.onOutcome(SimulatedTables.translate(draws(40) ? outcome.withoutResult() : outcome));
            long turnWaitMicros = remote.hasAskedForTurn() ? random.nextLong(1, 100_000) : 1;
            continueAfter(pauses ? PAUSE_MICROS : turnWaitMicros);
        }

        void continueAfter(long micros) {
            if (remote.hasEnded()) {
                hasEnded = true;
                count("Remote" + end().getClass().getSimpleName());
                run.onEnd(call, end());
                byte[] turnReturn = remote.turnReturn();
                SimulatedNode node = drawMember();
                if (turnReturn != null && node != null) {
                    run.submit(node, turnReturn, 3_000, _ -> {});
                }
            } else {
                later(micros, this::runAgain);
            }
        }
    }

    /** One run of a function, with the answers that it has received. An empty one stands for a lost connection. */
    private abstract class FunctionRun implements RemoteRows.QueryPort {
        private final ReadLevel firstLevel;
        private final long capture = random.nextLong();
        private final List<Optional<ReadResult<byte[]>>> answers = new ArrayList<>();
        private @Nullable SimulatedNode member = drawMember();
        private int used;

        FunctionRun(ReadLevel firstLevel) {
            this.firstLevel = firstLevel;
        }

        abstract void runIn(RemoteRows state);

        abstract void onEnd(RemoteRows state);

        void replay() {
            used = 0;
            var state = new RemoteRows(this, firstLevel, capture, _ -> {});
            runIn(state);
            if (used <= answers.size()) {
                if (state.failure() instanceof OverloadedException) {
                    count("LostCapture");
                }
                state.close();
                onEnd(state);
            }
        }

        @Override
        public ReadResult<byte[]> ask(ReadLevel level, byte[] query) {
            int index = used++;
            if (index == answers.size()) {
                request(level, query, index);
            }
            return (index < answers.size() ? answers.get(index) : Optional.<ReadResult<byte[]>>empty())
                    .orElseThrow(() -> CallFailures.refusal(Outcome.Reason.NO_LEADER, "no answer"));
        }

        private void request(ReadLevel level, byte[] query, int index) {
            member = draws(15) ? drawMember() : member;
            Consumer<Optional<ReadResult<byte[]>>> receiver = answer -> {
                if (answers.size() == index) {
                    answers.add(answer);
                    replay();
                }
            };
            deliver(level, query, drawDelay(), answer -> later(drawDelay(), () -> receiver.accept(answer)));
            if (draws(5)) {
                deliver(level, query, random.nextLong(1, 20_000), _ -> {}); // The client has repeated the query.
            }
            later(5_000 * QUERY_TIMEOUT_MILLIS, () -> receiver.accept(Optional.empty()));
        }

        @Override
        public void end(long capture) {
            deliver(ReadLevel.LOCAL, new TableQuery.EndReads(List.of(capture)).encode(), drawDelay(), _ -> {});
        }

        private void deliver(
                ReadLevel level, byte[] query, long delayMicros, Consumer<Optional<ReadResult<byte[]>>> listener) {
            SimulatedNode node = member;
            var kind = level.equals(ReadLevel.LOCAL) ? ReadTask.Kind.LOCAL : ReadTask.Kind.LINEARIZABLE;
            var caller = new SimulatedReads.Caller(
                    query,
                    (result, slot) -> listener.accept(
                            Optional.ofNullable(result).map(bytes -> new ReadResult<>(bytes, slot, Optional.empty()))));
            run.cluster.scheduler().after(delayMicros, () -> {
                if (node != null && node.isUp() && !node.isWitness()) {
                    node.process().read(new ReadTask(kind, 0, 0, QUERY_TIMEOUT_MILLIS, caller), caller);
                }
            });
        }
    }
}
