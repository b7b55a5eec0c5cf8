// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.machine.jvm;

import io.paxos.internal.simulation.wallclock.ShiftedClock;
import java.io.IOException;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.security.ProtectionDomain;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The agent that gives a JVM of {@link OtherJvms} another date. It redirects clock calls to {@link ShiftedClock}, in
 * the user's classes and in the JDK's date classes. The JDK's own timeouts keep the real clock.
 *
 * <p>Unlike {@code libfaketime}, an agent needs no native code.
 */
final class ClockShiftAgent {

    private static final Set<String> CLOCK_METHODS = Set.of(
            "java.lang.System.currentTimeMillis",
            "java.lang.System.nanoTime",
            "jdk.internal.misc.VM.getNanoTimeAdjustment");

    private ClockShiftAgent() {}

    /** The JVM calls this method before {@link OtherJvmMain#main}. */
    public static void premain(String unused, Instrumentation instrumentation) {
        instrumentation.addTransformer(new ClassFileTransformer() {
            @Override
            public byte @Nullable [] transform(
                    @Nullable ClassLoader loader,
                    @Nullable String name,
                    @Nullable Class<?> redefined,
                    @Nullable ProtectionDomain domain,
                    byte[] classFile) {
                try {
                    return name != null && isShifted(loader, name) ? redirect(classFile) : null;
                } catch (IOException malformed) {
                    return null; // the JVM reports the class file
                }
            }
        });
    }

    @SuppressWarnings("ReferenceEquality") // A class loader is its identity.
    private static boolean isShifted(@Nullable ClassLoader loader, String name) {
        if (loader == null) {
            return name.startsWith("java/time/") || name.equals("java/util/Date") || name.contains("Calendar");
        }
        return loader != ClassLoader.getPlatformClassLoader() && loader != ClassLoader.getSystemClassLoader();
    }

    /** Returns the class file with its clock calls redirected, or null if it has none. */
    static byte @Nullable [] redirect(byte[] classFile) throws IOException {
        return new ConstantPool(classFile).redirectCalls(CLOCK_METHODS, ShiftedClock.class.getName());
    }
}
