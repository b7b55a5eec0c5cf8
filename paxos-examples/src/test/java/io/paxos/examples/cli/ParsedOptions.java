// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.cli;

import io.paxos.examples.kv.CommandSetup;
import picocli.CommandLine;

/** Fills a command or a group of options from arguments, as the program does. */
public final class ParsedOptions {
    private ParsedOptions() {}

    public static <T> T of(T options, String... arguments) {
        CommandSetup.applyTo(new CommandLine(options)).parseArgs(arguments);
        return options;
    }
}
