// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.leaks;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.netty.buffer.AbstractByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.util.ResourceLeakDetector;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Collects Netty's leak reports from the log. A report is an ERROR of {@link ResourceLeakDetector} that starts with
 * {@code LEAK:}. Netty logs it only after a garbage collection <em>and</em> a further allocation.
 * {@link #assertNothingLost} triggers both.
 */
final class LeakLog {
    /** The second round frees objects that were reachable only from objects freed in the first. */
    private static final int ROUNDS = 2;

    private static final long COLLECTION_MILLIS_MAX = 10_000;

    private static final LeakLog INSTANCE = new LeakLog();

    private final List<String> reports = new ArrayList<>();

    /** Netty's records of the buffers that are neither released nor reported. Only these can turn out to be lost. */
    private final Set<?> openBuffers =
            (Set<?>) read(ResourceLeakDetector.class, "allLeaks", read(AbstractByteBuf.class, "leakDetector", null));

    private LeakLog() {
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        Logger detector = context.getLogger(ResourceLeakDetector.class);
        // Override the module's logback-test.xml, which could suppress the reports.
        detector.setLevel(Level.ERROR);
        // The test failure shows the report. A copy in the log would look like a second leak.
        detector.setAdditive(false);
        ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.PARANOID);
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                record(event.getFormattedMessage());
            }
        };
        appender.setContext(context);
        appender.setName("netty-leaks");
        appender.start();
        detector.addAppender(appender);
    }

    static LeakLog instance() {
        return INSTANCE;
    }

    private static Object read(Class<?> type, String name, @Nullable Object owner) {
        try {
            Field field = type.getDeclaredField(name);
            field.setAccessible(true);
            return field.get(owner);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("this version of Netty tracks its buffers differently", e);
        }
    }

    private synchronized void record(String message) {
        if (message.startsWith("LEAK:")) {
            reports.add(message);
        }
    }

    /**
     * Checks for leaks since the last call. Takes about 100 ms if a buffer is still open.
     *
     * @throws AssertionError with Netty's reports, if a buffer has leaked
     */
    void assertNothingLost(Class<?> testClass) {
        List<String> lost = drain();
        if (!lost.isEmpty()) {
            throw new AssertionError(lost.size() + " Netty buffer(s) lost by the end of " + testClass.getSimpleName()
                    + "; the last owner of a buffer must release it:\n" + String.join("\n", lost));
        }
    }

    /** Triggers leak detection, and returns the reports since the last call. */
    private List<String> drain() {
        for (int round = 0; round < ROUNDS && !openBuffers.isEmpty(); round++) {
            collect();
            provokeReport(PooledByteBufAllocator.DEFAULT);
            provokeReport(UnpooledByteBufAllocator.DEFAULT);
            provokeReport(ByteBufAllocator.DEFAULT);
        }
        synchronized (this) {
            List<String> drained = List.copyOf(reports);
            reports.clear();
            return drained;
        }
    }

    /** Runs the garbage collector until it clears a new unreachable object, and with it the older ones. */
    @SuppressWarnings("ReferenceEquality") // A reference is its identity.
    private static void collect() {
        ReferenceQueue<Object> cleared = new ReferenceQueue<>();
        WeakReference<Object> witness = new WeakReference<>(new Object(), cleared);
        long deadline = System.nanoTime() + COLLECTION_MILLIS_MAX * 1_000_000;
        try {
            do {
                System.gc();
                if (System.nanoTime() - deadline > 0) {
                    throw new IllegalStateException("System.gc() collected nothing in " + COLLECTION_MILLIS_MAX
                            + " ms, so that lost buffers cannot be found; is -XX:+DisableExplicitGC set?");
                }
            } while (cleared.remove(20) != witness);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while looking for lost buffers", interrupted);
        }
    }

    private static void provokeReport(ByteBufAllocator allocator) {
        allocator.heapBuffer(1).release();
        allocator.directBuffer(1).release();
    }
}
