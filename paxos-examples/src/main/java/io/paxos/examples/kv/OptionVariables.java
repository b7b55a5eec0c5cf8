// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.paxos.examples.cli.FormerRejoinOption;
import io.paxos.examples.cli.OptionSwitch;
import io.paxos.internal.base.PlainText;
import io.paxos.internal.base.log.Loggers;
import io.paxos.transport.netty.internal.connect.ServiceLinks;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Adds options from the environment to one command line of {@code server} or {@code witness}. {@code PAXOS_KV_ID=n1}
 * becomes {@code --id=n1}, unless the command line has that option. A value is never expanded.
 *
 * <p>An empty variable counts as set. Otherwise a mistake in a template could turn off logins or TLS unnoticed.
 */
public final class OptionVariables {

    public static final String PREFIX = "PAXOS_KV_";

    /** The paragraph for {@code --help}. */
    static final String HELP = "Each option has a variable, such as PAXOS_KV_ID=n1 or PAXOS_KV_NO_FORMAT=true."
            + " The command line wins.";

    private static final Logger LOG = Loggers.of(OptionVariables.class);
    private static final Set<String> COMMANDS = Set.of("server", "witness");
    private static final Set<String> HELP_WORDS = Set.of("-h", "--help", "-V", "--version");

    /** A shorter value could occur in a message by chance. */
    private static final int QUOTED_LENGTH_MIN = 4;

    private final Map<String, String> variables;

    /** The values that were added, by option. */
    private final Map<String, String> added = new TreeMap<>();

    private final List<String> missing = new ArrayList<>();
    private final List<String> unknown = new ArrayList<>();

    OptionVariables(Map<String, String> environment) {
        variables = new TreeMap<>();
        environment.forEach((name, value) -> {
            if (name.startsWith(PREFIX) && !ServiceLinks.isLink(name, value)) {
                variables.put(name, PlainText.trim(value)); // a value from a file often ends with a line break
            }
        });
    }

    /** Logs each variable that has the prefix but belongs to no option. */
    static void warnAboutUnknown(Map<String, String> environment, CommandSpec server) {
        for (String name : new OptionVariables(environment).unknownTo(server)) {
            LOG.warn("the variable {} matches no option, and is ignored; see {} --help", name, server.name());
        }
    }

    /**
     * Returns the arguments with the options from the environment. The arguments of other commands stay as they are.
     *
     * @throws IllegalArgumentException if the variable of a flag is neither true nor false
     */
    List<String> addTo(List<String> arguments, CommandLine root) {
        String command = arguments.isEmpty() ? "" : arguments.get(0);
        CommandLine server = root.getSubcommands().get(command);
        if (server == null || !COMMANDS.contains(command) || arguments.stream().anyMatch(HELP_WORDS::contains)) {
            return arguments;
        }
        unknown.addAll(unknownTo(server.getCommandSpec()));
        optionsOf(server.getCommandSpec())
                .filter(option -> !isAmong(arguments, option))
                .forEach(this::read);
        List<String> all = new ArrayList<>(arguments);
        all.addAll(1, words());
        return all;
    }

    private void read(OptionSpec option) {
        String name = option.longestName();
        String value = variables.get(variableOf(name));
        if (value == null) {
            if (option.required()) {
                missing.add(name);
            }
        } else if (option.typeInfo().isBoolean() && OptionSwitch.parse(value).isEmpty()) {
            throw new IllegalArgumentException(variableOf(name) + " must be true or false");
        } else {
            added.put(name, value);
        }
    }

    /** Returns the arguments that were added so far. */
    List<String> words() {
        return added.entrySet().stream()
                .map(option -> option.getKey() + "=" + option.getValue())
                .toList();
    }

    /** Returns a suffix that names the variables behind an error message, or an empty string. */
    String explain(String message) {
        return suffix(sourcesOf(message));
    }

    /** Like {@link #explain}, for wrong arguments. A misspelt variable is a likely cause of those. */
    String explainUsage(String message) {
        List<String> notes = new ArrayList<>(sourcesOf(message));
        missing.stream()
                .filter(option -> names(message, option))
                .forEach(option -> notes.add(variableOf(option) + " is not set"));
        if (notes.isEmpty() && !added.isEmpty()) {
            notes.add("with options from "
                    + added.keySet().stream().map(OptionVariables::variableOf).collect(Collectors.joining(", ")));
        }
        unknown.forEach(name -> notes.add(name + " matches no option"));
        return suffix(notes);
    }

    private List<String> sourcesOf(String message) {
        return added.entrySet().stream()
                .filter(option -> names(message, option.getKey())
                        || (option.getValue().length() >= QUOTED_LENGTH_MIN && message.contains(option.getValue())))
                .map(option -> option.getKey() + " comes from " + variableOf(option.getKey()))
                .toList();
    }

    private Set<String> unknownTo(CommandSpec server) {
        Set<String> names = new TreeSet<>(variables.keySet());
        optionsOf(server).forEach(option -> names.remove(variableOf(option.longestName())));
        return names;
    }

    private static Stream<OptionSpec> optionsOf(CommandSpec server) {
        return server.options().stream()
                .filter(option -> !option.hidden() || option.longestName().equals(FormerRejoinOption.NAME))
                .filter(option -> !HELP_WORDS.contains(option.longestName()));
    }

    private static boolean isAmong(List<String> arguments, OptionSpec option) {
        return Stream.of(option.names())
                .anyMatch(
                        name -> arguments.stream().anyMatch(word -> word.equals(name) || word.startsWith(name + "=")));
    }

    private static boolean names(String message, String option) {
        return Pattern.compile(Pattern.quote(option) + "(?![\\w-])")
                .matcher(message)
                .find();
    }

    private static String variableOf(String option) {
        return PREFIX + option.substring("--".length()).replace('-', '_').toUpperCase(Locale.ROOT);
    }

    private static String suffix(List<String> notes) {
        return notes.isEmpty() ? "" : " (" + String.join("; ", notes) + ")";
    }
}
