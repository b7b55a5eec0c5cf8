// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.cli;

import picocli.CommandLine.Option;

/** Refuses the option {@code --rejoin} of version 0.6.0. As an unknown variable, it would only cause a warning. */
public final class FormerRejoinOption {

    public static final String NAME = "--rejoin";

    @Option(names = NAME, hidden = true)
    private boolean isSet;

    public void refuse() {
        BadFlagException.checkFlag(
                !isSet, NAME + ": this option no longer exists; use --join, with an empty directory");
    }
}
