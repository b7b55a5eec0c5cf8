// SPDX-License-Identifier: Apache-2.0
package io.paxos.schedules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import net.bytebuddy.agent.ByteBuddyAgent;
import org.jetbrains.lincheck.Lincheck;
import org.jetbrains.lincheck.jvm.agent.InstrumentationMode;
import org.jetbrains.lincheck.jvm.agent.LincheckInstrumentation;
import org.jetbrains.lincheck.util.AnalysisSectionsKt;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.commons.ClassRemapper;
import org.objectweb.asm.commons.SimpleRemapper;
import org.objectweb.asm.tree.ClassNode;

/**
 * Runs races under thread schedules that Lincheck chooses. A race is an enum constant that implements {@link Runnable}.
 * It fails if it throws, or if one of its threads never ends. The clock is stopped, so no timeout hides a lost wake-up.
 *
 * <p>The search is a bounded sample, so keep each race short. It assumes sequential consistency. It runs in its own
 * JVM, because Lincheck's agent rewrites classes of the JDK.
 */
public final class Schedules {
    private static final List<String> WAITING_CLASSES = List.of(
            "io/paxos/internal/host/runtime/Lane",
            "io/paxos/internal/host/runtime/RelayThread",
            "io/paxos/internal/node/callback/TakeoverPool",
            "io/paxos/internal/node/callback/TakeoverPool$PoolWorker",
            "io/paxos/internal/node/runtime/BatchQueue",
            "io/paxos/internal/node/runtime/CoreLock");

    private static final Map<String, String> REPLACEMENTS = Map.of(
            "java/util/concurrent/locks/LockSupport", Type.getInternalName(StrictWaits.class),
            "java/util/concurrent/locks/ReentrantLock", Type.getInternalName(StrictWaits.StrictLock.class),
            "java/util/concurrent/locks/Condition", Type.getInternalName(StrictWaits.StrictCondition.class));

    private Schedules() {}

    /**
     * Runs each race under at most {@code count} schedules. A failure shows its schedule.
     *
     * @param directory a temporary directory. Its classes, such as a planted bug, replace those of the library
     * @param atomicMethods the methods that run {@link #atomically}, by the internal name of their class
     */
    public static void check(
            Path directory, int count, List<? extends Enum<?>> races, Map<String, List<String>> atomicMethods)
            throws IOException, InterruptedException {
        for (String name : WAITING_CLASSES) {
            rewrite(directory, name, List.of());
        }
        for (var entry : atomicMethods.entrySet()) {
            rewrite(directory, entry.getKey(), entry.getValue());
        }
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx1g",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:MetaspaceSize=256m",
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:-BytecodeVerificationRemote",
                "-XX:ActiveProcessorCount=1", // Lincheck's waiting threads would otherwise spin.
                "-Dlincheck.logLevel=ERROR",
                "-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider",
                "-Djdk.attach.allowAttachSelf=true",
                "--add-opens=java.base/java.util.regex=ALL-UNNAMED", // Lincheck reads static patterns.
                "-cp",
                directory + File.pathSeparator + System.getProperty("java.class.path"),
                Schedules.class.getName(),
                String.valueOf(count)));
        races.forEach(race -> command.addAll(List.of(race.getDeclaringClass().getName(), race.name())));
        Path output = directory.resolve("output.txt");
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertEquals(0, process.waitFor(), Files.readString(output));
        } finally {
            process.destroyForcibly();
        }
    }

    /** Replaces the waits of a class, and makes the given methods atomic. */
    private static void rewrite(Path directory, String name, List<String> atomicMethods) throws IOException {
        Path file = directory.resolve(name + ".class");
        ClassReader reader = Files.exists(file) ? new ClassReader(Files.readAllBytes(file)) : new ClassReader(name);
        var type = new ClassNode();
        reader.accept(new ClassRemapper(type, new SimpleRemapper(Opcodes.ASM9, REPLACEMENTS)), 0);
        assertTrue(
                type.methods.stream().map(method -> method.name).toList().containsAll(atomicMethods),
                name + " lacks one of " + atomicMethods);
        type.methods.stream()
                .filter(method -> atomicMethods.contains(method.name))
                .forEach(AtomicMethods::rewrite);
        ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
        type.accept(writer);
        Files.createDirectories(file.getParent());
        Files.write(file, writer.toByteArray());
    }

    /** Takes the number of schedules, and then the class and name of each race. */
    public static void main(String[] arguments) throws ReflectiveOperationException, IOException {
        // Lincheck would otherwise rewrite all classes again for each race, which takes seconds.
        LincheckInstrumentation.INSTANCE.attachJavaAgentStatically(ByteBuddyAgent.install());
        LincheckInstrumentation.INSTANCE.install(InstrumentationMode.MODEL_CHECKING);
        for (int i = 1; i < arguments.length; i += 2) {
            Runnable race = (Runnable)
                    Class.forName(arguments[i]).getField(arguments[i + 1]).get(null);
            System.out.println("checking " + race);
            if (race instanceof SampledRace sampled) { // This takes too long for the time limit of one schedule.
                LincheckInstrumentation.INSTANCE.ensureObjectIsTransformed(sampled.newSample());
            }
            Lincheck.runConcurrentTest(Integer.parseInt(arguments[0]), () -> {
                StrictWaits.setTimedOut(false);
                race.run();
            });
        }
    }

    /**
     * Runs the action without a thread switch, so that the search spends no schedules on it. Lincheck does not see the
     * action. So it must not start, wake or await a thread, or take a lock that a suspended thread may hold.
     */
    public static <T> T atomically(Callable<T> action) {
        AnalysisSectionsKt.enterIgnoredSection();
        try {
            return action.call();
        } catch (Exception failed) {
            throw new AssertionError(failed);
        } finally {
            AnalysisSectionsKt.leaveIgnoredSection();
        }
    }

    /** A race that creates its objects {@link #atomically}. Lincheck would overlook their classes without a sample. */
    public interface SampledRace extends Runnable {
        Object newSample() throws IOException;
    }

    /** Runs each action on a new thread, and waits for all. A reused thread would keep its thread-local state. */
    public static void inParallel(Runnable... actions) {
        Runs returned = new Runs();
        for (Runnable action : actions) {
            start(() -> {
                action.run();
                returned.run();
            });
        }
        returned.await(actions.length);
    }

    public static void start(Runnable action) {
        Thread thread = new Thread(action, "race");
        thread.setDaemon(true);
        thread.start();
    }

    /** Counts the runs of a task, and records failures on other threads. */
    public static final class Runs implements Runnable {
        private int finished;
        private volatile boolean isRunning;
        private volatile @Nullable Throwable failure;

        @Override
        public synchronized void run() {
            finished++;
            notifyAll();
        }

        /** Counts a run that must not overlap with another one. */
        public void runAlone() {
            if (isRunning) {
                fail(new AssertionError("two tasks run at once"));
            }
            isRunning = true;
            isRunning = false; // Lincheck can switch threads before this write.
            run();
        }

        public void fail(Throwable thrown) {
            failure = thrown;
        }

        /** Waits for exactly this number of further runs. */
        public synchronized void await(int count) {
            try {
                while (finished < count) {
                    wait();
                }
            } catch (InterruptedException interrupted) {
                fail(interrupted);
            }
            finished -= count;
            if (failure != null || finished > 0) {
                throw new AssertionError("a task has failed, or has run twice", failure);
            }
        }
    }
}
