// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.leaks;

import java.util.Optional;
import net.jqwik.api.lifecycle.AfterContainerHook;
import net.jqwik.api.lifecycle.ContainerLifecycleContext;
import net.jqwik.api.lifecycle.PropagationMode;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Fails a test class that leaks a Netty buffer, and shows Netty's leak report. Nested classes are checked with their
 * enclosing class. The gate is registered as a service with Jupiter and jqwik, so it covers every test.
 *
 * <p>The check runs once per class, because a shared server or client may hold buffers until the class ends. If the
 * leaking object outlives the class, a later class fails. The report still shows the origin. To see the buffer's last
 * uses too, run Maven with {@code -Dtest.jvm.arguments=-Dio.netty.leakDetection.targetRecords=32}.
 */
public final class LeakGate implements AfterAllCallback, AfterContainerHook {
    /** Records leaks from the first test on, because the engines create the gate at startup. */
    private final LeakLog log = LeakLog.instance();

    @Override
    public void afterAll(ExtensionContext context) {
        close(context.getTestClass());
    }

    @Override
    public void afterContainer(ContainerLifecycleContext context) {
        close(context.optionalContainerClass());
    }

    @Override
    public PropagationMode propagateTo() {
        return PropagationMode.ALL_DESCENDANTS;
    }

    private void close(Optional<Class<?>> testClass) {
        testClass.filter(type -> type.getEnclosingClass() == null).ifPresent(log::assertNothingLost);
    }
}
