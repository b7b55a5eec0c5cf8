// SPDX-License-Identifier: Apache-2.0
package io.paxos.build;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import net.jqwik.api.lifecycle.AroundContainerHook;
import net.jqwik.api.lifecycle.ContainerLifecycleContext;
import net.jqwik.api.lifecycle.PropagationMode;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Appends a line for each test class to the file that the variable {@code PROCESSOR_TIMES} names: processor seconds,
 * wall seconds, and the class. {@code .ci/run} sets that variable. Only Linux is supported.
 *
 * <p>The processor time covers the whole JVM, and each child process that has ended. Classes that run at the same time
 * in one JVM get equal shares.
 */
public final class ProcessorTimes {

    private static final String FILE = System.getenv().getOrDefault("PROCESSOR_TIMES", "");
    private static final Path STAT = Path.of("/proc/self/stat");
    private static final double TICKS_PER_SECOND = 100;

    private static final Map<Class<?>, Usage> RUNNING = new HashMap<>();
    private static long sharedTicks;

    private ProcessorTimes() {}

    private static final class Usage {
        final long beganNanos = System.nanoTime();
        double ticks;
    }

    /** Returns the class if it is measured. A nested class counts for its enclosing class. */
    private static Optional<Class<?>> measured(Optional<Class<?>> testClass) {
        return testClass.filter(type -> !FILE.isEmpty() && type.getEnclosingClass() == null && Files.exists(STAT));
    }

    private static synchronized void begin(Class<?> testClass) {
        shareTicks();
        RUNNING.put(testClass, new Usage());
    }

    private static synchronized void end(Class<?> testClass) {
        shareTicks();
        Usage usage = RUNNING.remove(testClass);
        if (usage == null) { // Another extension has failed before the class began.
            return;
        }
        double wallSeconds = (System.nanoTime() - usage.beganNanos) / 1e9;
        String line = String.format(
                Locale.ROOT, "%.2f %.2f %s%n", usage.ticks / TICKS_PER_SECOND, wallSeconds, testClass.getName());
        try {
            Files.writeString(Path.of(FILE), line, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void shareTicks() {
        long ticks = usedTicks();
        for (Usage usage : RUNNING.values()) {
            usage.ticks += (double) (ticks - sharedTicks) / RUNNING.size();
        }
        sharedTicks = ticks;
    }

    /** Adds utime, stime, cutime and cstime. They are the fields 14 to 17, and field 2 ends with a parenthesis. */
    private static long usedTicks() {
        try {
            String stat = Files.readString(STAT);
            String[] fromThird = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
            long ticks = 0;
            for (int field = 14; field <= 17; field++) {
                ticks += Long.parseLong(fromThird[field - 3]);
            }
            return ticks;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Registered as a service with Jupiter. */
    public static final class ForJupiter implements BeforeAllCallback, AfterAllCallback {
        @Override
        public void beforeAll(ExtensionContext context) {
            measured(context.getTestClass()).ifPresent(ProcessorTimes::begin);
        }

        @Override
        public void afterAll(ExtensionContext context) {
            measured(context.getTestClass()).ifPresent(ProcessorTimes::end);
        }
    }

    /** Registered as a service with jqwik. */
    public static final class ForJqwik implements AroundContainerHook {
        @Override
        public void beforeContainer(ContainerLifecycleContext context) {
            measured(context.optionalContainerClass()).ifPresent(ProcessorTimes::begin);
        }

        @Override
        public void afterContainer(ContainerLifecycleContext context) {
            measured(context.optionalContainerClass()).ifPresent(ProcessorTimes::end);
        }

        @Override
        public PropagationMode propagateTo() {
            return PropagationMode.ALL_DESCENDANTS;
        }
    }
}
