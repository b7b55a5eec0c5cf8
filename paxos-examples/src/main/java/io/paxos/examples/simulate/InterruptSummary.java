// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.simulate;

import java.io.PrintWriter;
import java.util.function.Supplier;

/** Prints the result so far if the JVM shuts down during a run, as it does after Ctrl-C. */
final class InterruptSummary {

    private final Thread hook;

    /** Registers the summary. The shutdown thread calls the supplier. */
    InterruptSummary(PrintWriter out, Supplier<String> summary) {
        hook = new Thread(() -> out.println("interrupted: " + summary.get()), "simulate-shutdown");
        Runtime.getRuntime().addShutdownHook(hook);
    }

    void cancel() {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException shuttingDown) {
            // The hook is already printing.
        }
    }
}
