// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.machine.jvm;

import io.paxos.StateMachine;
import io.paxos.internal.simulation.client.TemporaryStores;
import io.paxos.internal.simulation.machine.GuardedMachine;
import io.paxos.internal.simulation.machine.MachineCallException;
import io.paxos.internal.simulation.machine.MachineOutputs;
import io.paxos.internal.simulation.machine.ScriptedCommand;
import io.paxos.internal.simulation.wallclock.ShiftedClock;
import io.paxos.simulation.StateMachineCheck;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The program that {@link OtherJvms} starts. It applies the same commands to several state machine instances, and saves
 * their outputs. Each instance has its own class loader, so that enum constants and classes get different identity
 * hashes.
 */
final class OtherJvmMain {

    static final String CLASS_PATH_FILE = "class-path";
    static final String JOB_FILE = "job";
    static final String ERROR_FILE = "error";
    static final String CALL_FAILURE_FILE = "call-failure";
    static final int INSTANCES = 4;

    /**
     * The input of the program. The properties are the parent JVM's system properties; the new JVM copies those that it
     * lacks.
     *
     * @param variants commands with other letters, which only the first instance applies, after the other commands
     */
    record ReplayJob(
            MachineRecipe recipe,
            List<ScriptedCommand> commands,
            List<ScriptedCommand> variants,
            Map<String, String> properties)
            implements Serializable {}

    /**
     * The output of one instance.
     *
     * @param variantOutputs empty except for the first instance
     * @param probeOrders the result of {@link OtherJvmMain#probeOrders()} in its JVM
     */
    record ReplayResult(MachineOutputs outputs, MachineOutputs variantOutputs, List<String> probeOrders)
            implements Serializable {}

    private OtherJvmMain() {}

    /** Expects the directory of the files, a number that differs between JVMs, and a {@link JvmEnvironment}. */
    public static void main(String[] arguments) throws IOException {
        Path directory = Path.of(arguments[0]);
        // A state machine in an endless loop must not outlive a test run that was killed.
        ProcessHandle.current().parent().ifPresent(parent -> {
            var _ = parent.onExit().thenRun(() -> Runtime.getRuntime().halt(1));
        });
        try {
            skipIdentityHashes(1_009 * Integer.parseInt(arguments[1]));
            List<URL> classPath = new ArrayList<>();
            for (String line : Files.readAllLines(directory.resolve(CLASS_PATH_FILE))) {
                classPath.add(URI.create(line).toURL());
            }
            for (int instance = 0; instance < INSTANCES; instance++) {
                ClassLoader loader =
                        new URLClassLoader(classPath.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
                Thread.currentThread().setContextClassLoader(loader);
                Method replay = loader.loadClass(OtherJvmMain.class.getName())
                        .getDeclaredMethod("replay", Path.class, int.class, String.class);
                replay.setAccessible(true);
                replay.invoke(null, directory, instance, arguments[2]);
            }
        } catch (IOException | ReflectiveOperationException | RuntimeException | LinkageError failure) {
            Throwable cause = failure;
            while (cause instanceof InvocationTargetException wrapper) {
                cause = wrapper.getTargetException();
            }
            Files.writeString(directory.resolve(ERROR_FILE), cause.toString());
        } finally {
            Runtime.getRuntime().halt(0); // the state machine may have started threads
        }
    }

    /**
     * Uses up identity hashes, so that later objects get different ones in each JVM. HotSpot gives the main thread the
     * same sequence of identity hashes at every start.
     */
    private static void skipIdentityHashes(int count) {
        IdentityHashMap<Object, Object> hashed = new IdentityHashMap<>();
        while (hashed.size() < count) {
            hashed.put(new Object(), "");
        }
    }

    /** Runs one instance. {@link #main} calls it by reflection, in the class loader of that instance. */
    static void replay(Path directory, int instance, String environmentName)
            throws IOException, ReflectiveOperationException {
        JvmEnvironment environment = JvmEnvironment.valueOf(environmentName);
        environment.setDefaults();
        ShiftedClock.setShiftMillis(environment.clockShiftMillis(0));
        ReplayJob job = (ReplayJob) read(directory.resolve(JOB_FILE));
        job.properties.forEach(System.getProperties()::putIfAbsent);
        StateMachine machine = (StateMachine) job.recipe.create(OtherJvmMain.class.getClassLoader());
        AtomicLong startedCommands = new AtomicLong();
        TemporaryStores stores = new TemporaryStores(instance, directory);
        GuardedMachine guarded = guard(
                stores.adapt(machine),
                () -> ShiftedClock.setShiftMillis(environment.clockShiftMillis(startedCommands.incrementAndGet())));
        try (stores) {
            MachineOutputs outputs = MachineOutputs.ofAllMethods(guarded, job.commands);
            MachineOutputs variantOutputs =
                    MachineOutputs.ofVariants(guarded, instance == 0 ? job.variants : List.of());
            write(resultFile(directory, instance), new ReplayResult(outputs, variantOutputs, probeOrders()));
        } catch (MachineCallException failure) {
            write(directory.resolve(CALL_FAILURE_FILE), failure.toString());
            throw failure;
        }
    }

    /** Omits the function given to {@link StateMachineCheck#withDigest}, which exists only in the parent JVM. */
    static GuardedMachine guard(StateMachine machine, Runnable beforeApply) {
        return new GuardedMachine(machine, () -> new byte[0], beforeApply);
    }

    /**
     * Returns the iteration orders of some two-element immutable collections, which each JVM randomizes at its start.
     * Such small collections are the most likely to have the same order in two JVMs. The samples cover every placement
     * of two keys in the four buckets of such a map.
     */
    static List<String> probeOrders() {
        List<String> orders = new ArrayList<>(List.of(Set.of(0, 1).toString()));
        for (int first = 0; first < 4; first++) {
            for (int second = first + 1; second < 4; second++) {
                orders.add(Map.of(first, "", second, "").toString());
            }
        }
        return orders;
    }

    static Path resultFile(Path directory, int instance) {
        return directory.resolve("result-" + instance);
    }

    static void write(Path file, Serializable value) throws IOException {
        Files.write(file, serialize(value));
    }

    static byte[] serialize(Serializable value) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
            out.writeObject(value);
        }
        return bytes.toByteArray();
    }

    /** Reads a file that {@link #write} wrote into the private directory of this check. */
    static Object read(Path file) throws IOException {
        try (ObjectInputStream in = new ObjectInputStream(new ByteArrayInputStream(Files.readAllBytes(file)))) {
            return in.readObject();
        } catch (ClassNotFoundException missing) {
            throw new IOException("class " + missing.getMessage() + " is not on the class path", missing);
        }
    }
}
