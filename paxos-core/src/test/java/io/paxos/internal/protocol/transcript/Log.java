// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol.transcript;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** The output of one command, line by line. */
final class Log {

    private final List<String> lines = new ArrayList<>();
    private boolean notableOnly;
    private String prefix = "";
    private String indent = "";

    /** Restricts the output to notable events, such as leader changes, chosen slots and refusals. */
    void notableOnly(boolean only) {
        notableOnly = only;
    }

    /** Sets the prefix of each line, which shows the virtual time during a run. */
    void prefix(String text) {
        prefix = text;
    }

    void indented(boolean isIndented) {
        indent = isIndented ? "  " : "";
    }

    /** Adds a line, unless the output is restricted to notable events. The supplier runs only if needed. */
    void detail(Supplier<String> line) {
        if (!notableOnly) {
            lines.add(prefix + indent + line.get());
        }
    }

    boolean isNotableOnly() {
        return notableOnly;
    }

    void notable(String line) {
        lines.add(prefix + (notableOnly ? "" : indent) + line);
    }

    List<String> takeLines() {
        List<String> taken = List.copyOf(lines);
        lines.clear();
        return taken;
    }
}
