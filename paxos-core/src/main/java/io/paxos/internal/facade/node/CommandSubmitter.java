// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.node;

import io.paxos.CommandToken;
import io.paxos.CommandTooLargeException;
import io.paxos.InvalidCommandException;
import io.paxos.Outcome;
import io.paxos.internal.base.jvm.CommandFuture;
import io.paxos.internal.facade.Timeouts;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.node.driver.command.NodeOutcomes;
import io.paxos.internal.node.driver.command.SubmittedCommand;
import io.paxos.internal.node.runtime.LocalCommands;
import io.paxos.internal.node.runtime.NodeRuntime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Checks and copies the commands of local callers, and creates their futures. */
public record CommandSubmitter(
        CheckedConfiguration configuration,
        NodeRuntime runtime,
        OutcomeMapper outcomeMapper,
        CommandValidator validator) {

    /** One of the runtime's ways to take a command. */
    public interface Intake {
        @Nullable
        CommandOutcome submit(LocalCommands commands, SubmittedCommand submission);
    }

    public CompletableFuture<byte[]> submit(byte[] command, Duration timeout) {
        return submit(command, timeout, LocalCommands::submit);
    }

    public CompletableFuture<byte[]> submit(byte[] command, Duration timeout, Intake intake) {
        return submit(command, Timeouts.millisOf(timeout), intake);
    }

    public List<CompletableFuture<byte[]>> submitAll(List<byte[]> commands, Duration timeout) {
        long timeoutMillis = Timeouts.millisOf(timeout);
        List<CompletableFuture<byte[]>> futures = new ArrayList<>(commands.size());
        for (byte[] command : List.copyOf(commands)) { // the copy rejects a null before any command is submitted
            futures.add(submit(command, timeoutMillis, LocalCommands::submitWithoutFlush));
        }
        runtime.commands().flush();
        return Collections.unmodifiableList(futures);
    }

    private CompletableFuture<byte[]> submit(byte[] command, long timeoutMillis, Intake intake) {
        String oversize = validator.describeOversize(command);
        if (oversize != null) {
            runtime.instruments().commands().onRefused();
            return CompletableFuture.failedFuture(new CommandTooLargeException(oversize));
        }
        byte[] copy = command.clone();
        CommandValidator.Verdict verdict = validator.checkContent(copy);
        InvalidCommandException invalid = verdict.refusal();
        if (invalid != null) {
            runtime.instruments().commands().onRefused();
            return CompletableFuture.failedFuture(invalid);
        }
        CompletableFuture<byte[]> future = new CommandFuture<>();
        SubmittedCommand.Completion completion = outcome -> outcomeMapper.complete(future, outcome);
        var submission = new SubmittedCommand(copy, timeoutMillis, verdict.requiredRelease(), completion);
        var refusal = intake.submit(runtime.commands(), submission);
        return refusal == null ? future : CompletableFuture.failedFuture(outcomeMapper.exceptionOf(refusal, false));
    }

    public CompletableFuture<Outcome> execute(byte[] command, Duration timeout) {
        return execute(command, timeout, LocalCommands::submit);
    }

    public CompletableFuture<Outcome> execute(byte[] command, Duration timeout, Intake intake) {
        long timeoutMillis = Timeouts.millisOf(timeout);
        String oversize = validator.describeOversize(command);
        if (oversize != null) {
            runtime.instruments().commands().onRefused();
            return CompletableFuture.completedFuture(new Outcome.Refused(Outcome.Reason.TOO_LARGE, oversize));
        }
        byte[] copy = command.clone();
        CommandValidator.Verdict verdict = validator.checkContent(copy);
        InvalidCommandException invalid = verdict.refusal();
        if (invalid != null) {
            runtime.instruments().commands().onRefused();
            return CompletableFuture.completedFuture(
                    new Outcome.Refused(Outcome.Reason.INVALID, String.valueOf(invalid.getMessage())));
        }
        CompletableFuture<Outcome> future = new CommandFuture<>();
        SubmittedCommand.Completion completion = outcome -> future.complete(outcomeMapper.outcomeOf(outcome, true));
        var submission = new SubmittedCommand(copy, timeoutMillis, verdict.requiredRelease(), completion);
        var refusal = intake.submit(runtime.commands(), submission);
        return refusal == null ? future : CompletableFuture.completedFuture(outcomeMapper.outcomeOf(refusal, false));
    }

    public CompletableFuture<Outcome> ask(CommandToken token, Duration timeout) {
        long timeoutMillis = Timeouts.millisOf(timeout);
        CompletableFuture<Outcome> future = new CompletableFuture<>();
        runtime.commands().lookUpOutcome(token.session(), token.boot(), token.sequence(), timeoutMillis, outcome -> {
            future.complete(
                    NodeOutcomes.settlesLookup(outcome)
                            ? outcomeMapper.outcomeOf(outcome, true)
                            : new Outcome.Unknown(
                                    Optional.of(token), "this node does not know the outcome of the command"));
        });
        return future;
    }
}
