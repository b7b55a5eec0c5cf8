// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.cli;

import picocli.CommandLine.Option;

/** The option {@code --help}, as a picocli mixin. Unlike picocli's standard options, it adds no {@code --version}. */
public final class HelpOption {
    /** Puts the option after all options without an order, in a help text that is not sorted. */
    public static final int ORDER = 1;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            order = ORDER,
            description = "Show this help message and exit.")
    @SuppressWarnings("UnusedVariable") // read by picocli
    private boolean help;
}
