// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.callback;

import java.util.concurrent.Callable;

/** Reports that a call of the application has started an update of tables on its thread. */
public final class TableWrites {
    private static final ScopedValue<Runnable> LISTENER = ScopedValue.newInstance();

    private TableWrites() {}

    /** Makes the call, and runs the listener at each of its updates. */
    public static <T> T observe(Runnable listener, Callable<T> call) throws Exception {
        return ScopedValue.where(LISTENER, listener).call(call::call);
    }

    /** The tables call this for each update. */
    public static void onUpdate() {
        if (LISTENER.isBound()) {
            LISTENER.get().run();
        }
    }
}
