// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.paxos.examples.cli.BadFlagException;
import io.paxos.examples.cli.ClusterOption;
import io.paxos.examples.cli.OptionSwitch;
import io.paxos.examples.consumer.LogStart;
import io.paxos.examples.kv.redis.MemberAccess;
import io.paxos.internal.base.PlainText;
import io.paxos.internal.storage.PathCheck;
import io.paxos.model.ClusterId;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.TlsMode;
import io.paxos.transport.netty.internal.connect.Address;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.TypeConversionException;

/** Configures how all commands read the values of their options, and report a {@link BadFlagException}. */
public final class CommandSetup {
    private CommandSetup() {}

    /** Configures a command, and the subcommands that it already has. */
    public static CommandLine applyTo(CommandLine root) {
        // With two equal method references for a picocli interface, JDK 17 crashes when it writes a class archive.
        register(root, boolean.class, CommandSetup::checkedSwitch);
        register(root, Boolean.class, CommandSetup::checkedSwitch);
        root.registerConverter(Path.class, CommandSetup::checkedPath);
        register(root, NodeId.class, NodeId::parse);
        register(root, ClusterId.class, ClusterId::new);
        register(root, ClusterOption.class, ClusterOption::parseHosts);
        register(root, Address.class, Address::parseArgument);
        register(root, LogStart.class, LogStart::parse);
        registerEnum(root, TlsMode.class, "'%s' is not off, optional or required");
        registerEnum(root, MemberAccess.class, "'%s' is not off, local or any");
        registerEnum(root, KvStoreOptions.Medium.class, "expected memory or disk, but got '%s'");
        return root.setCaseInsensitiveEnumValuesAllowed(true).setExecutionStrategy(CommandSetup::execute);
    }

    private static int execute(ParseResult parsed) {
        requireSubcommand(parsed.asCommandLineList());
        try {
            return new CommandLine.RunLast().execute(parsed);
        } catch (CommandLine.ExecutionException failed) {
            if (!(failed.getCause() instanceof BadFlagException bad)) {
                throw failed;
            }
            // A command such as "member add" inherits its options, so the message names its parent.
            CommandLine command = failed.getCommandLine();
            CommandLine named = command.getCommandSpec().inherited() ? command.getParent() : command;
            throw new ParameterException(named, String.valueOf(bad.getMessage()), bad);
        }
    }

    /** A command that is no {@link Callable} only groups its subcommands. */
    private static void requireSubcommand(List<CommandLine> named) {
        CommandLine last = named.get(named.size() - 1);
        boolean showsHelp =
                named.stream().anyMatch(each -> each.isUsageHelpRequested() || each.isVersionHelpRequested());
        if (!showsHelp && !last.getSubcommands().isEmpty() && !(last.getCommand() instanceof Callable)) {
            String choices = String.join(", ", last.getSubcommands().keySet());
            throw new ParameterException(last, "a command is missing: " + choices.replaceFirst("(.*), ", "$1 or "));
        }
    }

    private static <T> void register(CommandLine root, Class<T> type, Function<String, T> parser) {
        root.registerConverter(type, text -> {
            try {
                return parser.apply(text);
            } catch (IllegalArgumentException invalid) {
                throw new TypeConversionException(invalid.getMessage());
            }
        });
    }

    private static <E extends Enum<E>> void registerEnum(CommandLine root, Class<E> type, String errorFormat) {
        root.registerConverter(
                type,
                text -> Stream.of(type.getEnumConstants())
                        .filter(value -> value.name().equalsIgnoreCase(text))
                        .findFirst()
                        .orElseThrow(() -> new TypeConversionException(errorFormat.formatted(text))));
    }

    /** As in picocli, the empty value of {@code --flag=} is false. */
    private static Boolean checkedSwitch(String text) {
        return !text.isEmpty()
                && OptionSwitch.parse(text)
                        .orElseThrow(() -> new TypeConversionException("'" + text + "' is not true or false"));
    }

    /** Converts the value of every option and parameter that is a path. */
    private static Path checkedPath(String text) {
        Path path;
        try {
            path = Path.of(text);
        } catch (InvalidPathException invalid) { // Its message repeats the text, which can be a private key.
            throw new TypeConversionException(
                    "this system allows no such path: " + PlainText.oneLine(invalid.getReason()));
        }
        String problem = PathCheck.problemOf(path);
        if (problem != null) {
            throw new TypeConversionException(problem);
        }
        return path;
    }
}
