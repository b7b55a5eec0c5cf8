// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kubernetes;

import java.time.Duration;
import org.junit.jupiter.api.function.Executable;

/** Runs the threads of a {@link KubernetesPlay}. The failure of any of them ends the play's process. */
final class Background {
    private Background() {}

    static void start(String name, Executable work) {
        var thread = new Thread(() -> runOrExit(work), name);
        thread.setDaemon(true);
        thread.start();
    }

    static void repeat(String name, Duration pause, Executable step) {
        start(name, () -> {
            while (true) {
                step.execute();
                Thread.sleep(pause.toMillis());
            }
        });
    }

    @SuppressWarnings("SystemExitOutsideMain") // The process belongs to the play.
    private static void runOrExit(Executable work) {
        try {
            work.execute();
        } catch (Throwable failure) {
            failure.printStackTrace(System.out);
            System.exit(1);
        }
    }
}
