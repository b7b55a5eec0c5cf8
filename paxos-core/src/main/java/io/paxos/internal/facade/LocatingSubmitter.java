// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade;

import io.paxos.Outcome;
import io.paxos.ReplicatedLog;
import io.paxos.internal.base.jvm.Futures;
import io.paxos.internal.facade.node.CommandSubmitter.Intake;
import io.paxos.internal.facade.node.LocalNode;
import io.paxos.internal.facade.node.RunningNode;
import io.paxos.internal.facade.routed.RoutedLog;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.node.runtime.LocalCommands;
import io.paxos.model.Position;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Submits like the methods of a log, and also reports the position. On a node or a host, {@code execute} is no
 * substitute: an outcome lacks the cause of a failure, and has no {@link io.paxos.KeyMovedException}.
 *
 * @param onApplied gets the position before the caller gets the result. It must return at once
 */
public record LocatingSubmitter(ReplicatedLog log, Consumer<Position> onApplied) {

    /** Submits the command. An empty timeout selects the default of the log. */
    public CompletableFuture<byte[]> submit(byte[] command, Optional<Duration> timeout) {
        if (log instanceof LocalNode node) {
            RunningNode local = node.deferredStart().get();
            Duration limit = timeout.orElse(local.configuration().submitTimeout());
            return local.submitter.submit(command, limit, observing(LocalCommands::submit));
        }
        if (log instanceof RoutedLog routed) {
            return routed.submit(command, timeout.orElse(routed.defaultTimeout), this::observe);
        }
        return Futures.map(
                timeout.isEmpty() ? log.execute(command) : log.execute(command, timeout.get()), this::resultOf);
    }

    public byte[] submitAndWait(byte[] command, Duration timeout) {
        return log instanceof LocalNode node
                ? node.deferredStart()
                        .get()
                        .submitAndWait(command, timeout, observing(LocalCommands::submitWhenAdmitted))
                : resultOf(PublicOutcomes.awaitOutcome(log, command, timeout));
    }

    private Intake observing(Intake intake) {
        return (commands, submission) -> intake.submit(commands, submission.with(outcome -> {
            observe(outcome);
            submission.completion().complete(outcome);
        }));
    }

    private void observe(CommandOutcome outcome) {
        if (outcome instanceof CommandOutcome.Applied applied) {
            onApplied.accept(applied.position());
        }
    }

    private byte[] resultOf(Outcome outcome) {
        if (outcome instanceof Outcome.Done done) {
            onApplied.accept(done.position());
        }
        return outcome.resultOrThrow();
    }
}
