// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.cli;

import java.io.PrintWriter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** The base of a command that has {@code --help}, but no {@code --version}. */
public abstract class Subcommand {
    @Mixin
    HelpOption helpOption = new HelpOption();

    @Spec
    protected CommandSpec spec = CommandSpec.create();

    /** Returns standard output. It flushes at each {@code println} and {@code printf}. */
    protected final PrintWriter out() {
        return spec.commandLine().getOut();
    }

    /** Returns standard error, which flushes like {@link #out}. */
    protected final PrintWriter err() {
        return spec.commandLine().getErr();
    }
}
