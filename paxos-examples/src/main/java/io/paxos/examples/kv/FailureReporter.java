// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import io.paxos.PaxosException;
import io.paxos.examples.admin.JsonLogLayout;
import io.paxos.examples.kv.Main.OperatorException;
import io.paxos.examples.lockcli.ServeCommand;
import io.paxos.transport.netty.internal.tls.ClusterSecret;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.IExecutionExceptionHandler;
import picocli.CommandLine.IParameterExceptionHandler;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/** Prints why a command failed, in one line. With {@code --log-format json}, that line is a JSON object. */
record FailureReporter(ArgumentFiles arguments, OptionVariables variables)
        implements IParameterExceptionHandler, IExecutionExceptionHandler {

    /** The commands that a service manager restarts. */
    private static final Set<Class<?>> NODE_COMMANDS =
            Set.of(ServerCommand.class, WitnessCommand.class, ServeCommand.class);

    @Override
    public int handleParseException(ParameterException e, String[] unexpanded) {
        CommandLine command = e.getCommandLine();
        String reason = describe(e);
        print(command, reason + arguments.describeSources() + variables.explainUsage(reason) + " (try --help)", null);
        return command.getCommandSpec().exitCodeOnInvalidInput();
    }

    @Override
    public int handleExecutionException(Exception e, CommandLine command, ParseResult parsed) {
        boolean isExpected = e instanceof OperatorException || e instanceof PaxosException || e instanceof IOException;
        String reason = oneLine(e);
        print(command, reason + arguments.describeSources() + variables.explain(reason), isExpected ? null : e);
        return NODE_COMMANDS.contains(command.getCommandSpec().userObject().getClass()) && LastingFailure.isLasting(e)
                ? LastingFailure.EXIT_CODE
                : command.getCommandSpec().exitCodeOnExecutionException();
    }

    private void print(CommandLine command, String reason, @Nullable Exception bug) {
        PrintWriter err = command.getErr();
        String line = command.getCommandSpec().qualifiedName() + ": " + ClusterSecret.hideIn(reason);
        if (isJsonRequested()) {
            err.print(jsonOf(line, bug));
        } else if (bug == null) {
            err.println(line);
        } else {
            bug.printStackTrace(err);
        }
        err.flush();
    }

    /** Checks the words, because the parser may have failed before it reached the option. */
    private boolean isJsonRequested() {
        List<String> words = Stream.concat(arguments.words().stream(), variables.words().stream())
                .map(word -> word.toLowerCase(Locale.ROOT))
                .toList();
        return words.contains("--log-format=json")
                || Collections.indexOfSubList(words, List.of("--log-format", "json")) >= 0;
    }

    /** Bypasses the logger, because no log level may hide the reason. */
    private static String jsonOf(String line, @Nullable Exception bug) {
        LoggingEvent event = new LoggingEvent();
        event.setInstant(Instant.now());
        event.setLevel(Level.ERROR);
        event.setLoggerName(Main.class.getName());
        event.setMessage(line);
        if (bug != null) {
            event.setThrowableProxy(new ThrowableProxy(bug));
        }
        return new JsonLogLayout().doLayout(event);
    }

    /** Names an unknown option without its value and the later words, because they may hold a password. */
    private static String describe(ParameterException e) {
        List<String> words = e instanceof UnmatchedArgumentException unmatched ? unmatched.getUnmatched() : List.of();
        return words.stream()
                .filter(word -> word.matches("(?s)--?\\p{Alpha}.*"))
                .findFirst()
                .map(option -> "Unknown option: '" + option.split("[=\\s]", 2)[0] + "'")
                .orElseGet(() -> oneLine(e));
    }

    private static String oneLine(Exception e) {
        String message = e.getMessage();
        return (message == null ? e.toString() : message).replaceAll("\\s*\\R\\s*", " ");
    }
}
