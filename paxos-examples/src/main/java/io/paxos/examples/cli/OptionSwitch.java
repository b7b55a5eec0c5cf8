// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.cli;

import java.util.Optional;

/** Reads the value of an option that is on or off. Like every keyword in a value, it may have any case. */
public final class OptionSwitch {

    private OptionSwitch() {}

    /** Returns empty for any other text. */
    public static Optional<Boolean> parse(String text) {
        return text.matches("(?i)true|yes|on|false|no|off")
                ? Optional.of(text.matches("(?i)true|yes|on"))
                : Optional.empty();
    }
}
