// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.paxos.internal.base.log.Loggers;

/**
 * Makes the process ignore {@code SIGHUP}. Operators and log rotation send it for a reload, and the JVM would exit. The
 * server reloads its users and certificates by itself.
 */
final class HangupSignal {

    private HangupSignal() {}

    /** Uses reflection, because Java SE has no signals. Without them, as on Windows, it has no effect. */
    static void ignore() {
        try {
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> handler = Class.forName("sun.misc.SignalHandler");
            signal.getMethod("handle", signal, handler)
                    .invoke(
                            null,
                            signal.getConstructor(String.class).newInstance("HUP"),
                            handler.getField("SIG_IGN").get(null));
        } catch (ReflectiveOperationException unavailable) {
            Loggers.of(HangupSignal.class).debug("cannot ignore SIGHUP", unavailable);
        }
    }
}
