// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.paxos.examples.admin.ConfirmCommand;
import io.paxos.examples.admin.FailedCommandCli;
import io.paxos.examples.admin.GroupCommand;
import io.paxos.examples.admin.HostCommand;
import io.paxos.examples.admin.MemberCommand;
import io.paxos.examples.admin.StatusCommand;
import io.paxos.examples.admin.TransactionCommand;
import io.paxos.examples.admin.TransferCommand;
import io.paxos.examples.backup.BackupCommand;
import io.paxos.examples.backup.RestoreCommand;
import io.paxos.examples.bench.BenchCommand;
import io.paxos.examples.consumer.LogCommand;
import io.paxos.examples.demo.DemoCommand;
import io.paxos.examples.journal.JournalCommand;
import io.paxos.examples.lockcli.LockCli;
import io.paxos.examples.login.SecretCommand;
import io.paxos.examples.login.UserCommand;
import io.paxos.examples.simulate.SimulateCommand;
import io.paxos.examples.table.TableCommand;
import io.paxos.internal.base.log.Loggers;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.ParameterException;

/**
 * The command line of {@code paxos-kv}. An expected failure prints one line to standard error. The exit code is 2 for
 * invalid arguments and 1 otherwise, unless a command defines its own. A stack trace indicates a bug.
 */
@Command(
        name = "paxos-kv",
        resourceBundle = "io.paxos.examples.kv.options",
        mixinStandardHelpOptions = true,
        versionProvider = Main.Version.class,
        description = {
            "Operates any service that embeds the Paxos library, through its admin port or its directory.",
            "Also runs an example: a key-value store that speaks a subset of the Redis protocol."
        },
        footer = {"", "Start with: java -jar paxos-kv.jar demo"})
public final class Main {

    private static final List<Class<?>> COMMANDS = List.of(
            DemoCommand.class,
            ServerCommand.class,
            WitnessCommand.class,
            StatusCommand.class,
            MemberCommand.class,
            HostCommand.class,
            GroupCommand.class,
            TransactionCommand.class,
            TransferCommand.class,
            ConfirmCommand.class,
            FailedCommandCli.class,
            SecretCommand.class,
            UserCommand.class,
            BackupCommand.class,
            RestoreCommand.class,
            TableCommand.class,
            LogCommand.class,
            SimulateCommand.class,
            JournalCommand.class,
            LockCli.class,
            BenchCommand.class);

    /** A failure that an operator can fix. Its one-line message states the cause and the remedy. */
    public static class OperatorException extends Exception {
        private static final long serialVersionUID = 1;

        public OperatorException(String message) {
            super(message);
        }
    }

    /** The version that the jar was built with. */
    public static final class Version implements IVersionProvider {
        @Override
        public String[] getVersion() {
            return new String[] {"paxos-kv " + text()};
        }

        static String text() {
            String version = Main.class.getPackage().getImplementationVersion();
            return version == null ? "development" : version;
        }
    }

    private Main() {}

    /** Runs one command and exits with its code. */
    public static void main(String[] arguments) {
        NameCache.shorten();
        int code = CommandLine.ExitCode.SOFTWARE;
        try {
            code = commandLine(arguments).execute(arguments);
        } catch (Throwable error) { // picocli catches only Exception; the process must exit after an Error too
            Loggers.of(Main.class).error("paxos-kv exits after an unexpected error", error);
        }
        System.exit(code);
    }

    /**
     * Builds the parser. If the arguments name a subcommand, only that one is registered, which speeds up the start.
     */
    static CommandLine commandLine(String... arguments) {
        return commandLine(System.getenv(), arguments);
    }

    static CommandLine commandLine(Map<String, String> environment, String... arguments) {
        List<Class<?>> named = COMMANDS.stream()
                .filter(type -> arguments.length > 0 && nameOf(type).equals(arguments[0]))
                .toList();
        CommandLine root = new CommandLine(new Main());
        for (Class<?> type : named.isEmpty() ? COMMANDS : named) {
            root.addSubcommand(type);
        }
        if (named.isEmpty()) {
            root.addSubcommand(CommandLine.HelpCommand.class);
        }
        ArgumentFiles files = new ArgumentFiles();
        OptionVariables variables = new OptionVariables(environment);
        FailureReporter reporter = new FailureReporter(files, variables);
        root.getCommandSpec().preprocessor((stack, command, option, info) -> {
            expand(stack, files, variables, root);
            return false;
        });
        mentionArgumentFiles(root);
        return CommandSetup.applyTo(root)
                .setUsageHelpWidth(100)
                .setExpandAtFiles(false)
                .setParameterExceptionHandler(reporter)
                .setExecutionExceptionHandler(reporter);
    }

    /** Expands argument files and variables in picocli's stack, whose last element is the first argument. */
    private static void expand(List<String> stack, ArgumentFiles files, OptionVariables variables, CommandLine root) {
        Collections.reverse(stack);
        try {
            List<String> expanded = variables.addTo(files.expand(stack), root);
            stack.clear();
            stack.addAll(expanded);
        } catch (IllegalArgumentException invalid) {
            throw new ParameterException(root, String.valueOf(invalid.getMessage()));
        }
        Collections.reverse(stack);
    }

    private static void mentionArgumentFiles(CommandLine command) {
        // Subcommands come first, because they may inherit the footer of their parent.
        command.getSubcommands().values().forEach(Main::mentionArgumentFiles);
        UsageMessageSpec usage = command.getCommandSpec().usageMessage();
        usage.footer(Stream.concat(Stream.of(usage.footer()), Stream.of("", ArgumentFiles.HELP))
                .toArray(String[]::new));
    }

    private static String nameOf(Class<?> command) {
        return command.getAnnotation(Command.class).name();
    }
}
