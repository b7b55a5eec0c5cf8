// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.cli;

import picocli.CommandLine.Option;

/** The option {@code --help}, as a picocli mixin. Unlike picocli's standard options, it adds no {@code --version}. */
public final class HelpOption {

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help message and exit.")
    @SuppressWarnings("UnusedVariable") // read by picocli
    private boolean help;
}
