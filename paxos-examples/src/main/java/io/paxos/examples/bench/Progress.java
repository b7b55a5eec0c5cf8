// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/**
 * Shows progress on the error stream. A terminal gets one updating line, and other outputs get one line per step.
 * Thread-safe.
 */
final class Progress {

    private static final String CLEAR_LINE = "\r\u001b[K";
    private static final double NANOS_PER_SECOND = 1e9;

    private final PrintWriter err;
    private final boolean terminal;
    private boolean lineVisible;

    Progress(PrintWriter err, boolean terminal) {
        this.err = err;
        this.terminal = terminal;
    }

    /** Returns whether the error stream is a terminal; false if that is unknown. */
    static boolean errorStreamIsTerminal() {
        Path descriptor = Path.of("/proc/self/fd/2");
        try {
            String target = Files.readSymbolicLink(descriptor).toString();
            return target.startsWith("/dev/pts/") || target.startsWith("/dev/tty");
        } catch (IOException | UnsupportedOperationException e) {
            return false;
        }
    }

    /** Announces a step. */
    synchronized void begin(String step) {
        if (terminal) {
            update(step);
        } else {
            err.println(step);
            err.flush();
        }
    }

    /** Updates the progress line, on a terminal only. */
    synchronized void update(String state) {
        if (terminal) {
            err.print(CLEAR_LINE + state);
            err.flush();
            lineVisible = true;
        }
    }

    /** Updates the progress line with the time and throughput of a load. */
    void update(String title, long operations, long nanos) {
        double seconds = nanos / NANOS_PER_SECOND;
        update(String.format(
                Locale.ROOT, "%s: %.1f s, %,.0f ops/s", title, seconds, operations / Math.max(1e-3, seconds)));
    }

    /** Prints a permanent line. */
    synchronized void printLine(String line) {
        clear();
        err.println(line);
        err.flush();
    }

    /** Erases the progress line. Call it before printing results. */
    synchronized void clear() {
        if (lineVisible) {
            err.print(CLEAR_LINE);
            err.flush();
            lineVisible = false;
        }
    }
}
