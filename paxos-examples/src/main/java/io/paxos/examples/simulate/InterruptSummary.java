// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.simulate;

import io.paxos.internal.base.ThrowingSupplier;
import java.io.PrintWriter;
import java.util.function.Supplier;

/** Prints the result so far if the JVM shuts down during a run, as it does after Ctrl-C. */
final class InterruptSummary {

    private InterruptSummary() {}

    /** Returns the result of the run. The shutdown thread calls the supplier. */
    static <T, E extends Exception> T during(PrintWriter out, Supplier<String> summary, ThrowingSupplier<T, E> run)
            throws E {
        Thread hook = new Thread(() -> out.println("interrupted: " + summary.get()), "simulate-shutdown");
        Runtime.getRuntime().addShutdownHook(hook);
        try {
            return run.get();
        } finally {
            try {
                Runtime.getRuntime().removeShutdownHook(hook);
            } catch (IllegalStateException shuttingDown) {
                // The hook is already printing.
            }
        }
    }
}
