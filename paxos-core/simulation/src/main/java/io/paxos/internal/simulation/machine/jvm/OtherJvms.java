// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.machine.jvm;

import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.StateMachine;
import io.paxos.internal.simulation.machine.CheckProgress;
import io.paxos.internal.simulation.machine.MachineCallException;
import io.paxos.internal.simulation.machine.ScriptedCommand;
import io.paxos.internal.simulation.machine.jvm.OtherJvmMain.ReplayJob;
import io.paxos.internal.simulation.machine.jvm.OtherJvmMain.ReplayResult;
import io.paxos.internal.simulation.wallclock.ShiftedClock;
import io.paxos.internal.storage.FileTree;
import io.paxos.internal.storage.PortableFiles;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.CodeSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/** Starts JVMs that run {@link OtherJvmMain}, one at a time. Owns the temporary directory that they share. */
final class OtherJvms implements AutoCloseable {

    private static final long TIMEOUT_SECONDS = 120;
    private static final String AGENT_FILE = "clock.jar";

    private final Path directory;
    private final CheckProgress progress;
    private final boolean hasStores;
    private int startedJvms;

    OtherJvms(CheckProgress progress, boolean hasStores) throws IOException {
        this.hasStores = hasStores;
        this.progress = progress;
        directory = Files.createTempDirectory("paxos-check-").toAbsolutePath();
    }

    /**
     * Writes the input files for the JVMs: the {@link ReplayJob}, and a class path that covers the given classes and
     * their dependencies.
     */
    void prepare(
            MachineRecipe recipe,
            List<ScriptedCommand> commands,
            List<ScriptedCommand> variants,
            List<Class<?>> classes)
            throws IOException {
        Map<String, String> properties = new TreeMap<>();
        System.getProperties()
                .stringPropertyNames()
                .forEach(name -> properties.put(name, System.getProperty(name, "")));
        OtherJvmMain.write(
                directory.resolve(OtherJvmMain.JOB_FILE), new ReplayJob(recipe, commands, variants, properties));
        writeAgentJar();

        Path copies = Files.createDirectory(directory.resolve("classes"));
        Set<Path> classPath = new LinkedHashSet<>(List.of(copies));
        for (Class<?> type : classes) {
            copyClassesFromMemory(type.getNestHost(), copies);
            for (ClassLoader loader = type.getClassLoader(); loader != null; loader = loader.getParent()) {
                if (loader instanceof URLClassLoader withUrls) {
                    Arrays.stream(withUrls.getURLs()).forEach(url -> pathOf(url).ifPresent(classPath::add));
                }
            }
            locationOf(type).ifPresent(classPath::add);
        }
        for (String entry : System.getProperty("java.class.path", "").split(File.pathSeparator, -1)) {
            classPath.add(Path.of(entry));
        }
        ModuleLayer.boot().configuration().modules().stream()
                .flatMap(module -> module.reference().location().stream())
                .filter(location -> "file".equals(location.getScheme()))
                .forEach(location -> classPath.add(Path.of(location)));
        classPath.add(libraryLocation());
        locationOf(StateMachine.class).ifPresent(classPath::add);
        Files.write(
                directory.resolve(OtherJvmMain.CLASS_PATH_FILE),
                classPath.stream().map(path -> path.toUri().toString()).toList());
    }

    /** The agent itself comes from the library. The JDK's classes can see the clock only on the boot class path. */
    private void writeAgentJar() throws IOException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
        manifest.getMainAttributes().putValue("Premain-Class", ClockShiftAgent.class.getName());
        manifest.getMainAttributes().putValue("Boot-Class-Path", AGENT_FILE);
        String clock = ShiftedClock.class.getName();
        try (OutputStream file = Files.newOutputStream(directory.resolve(AGENT_FILE));
                JarOutputStream jar = new JarOutputStream(file, manifest)) {
            jar.putNextEntry(new JarEntry(ConstantPool.fileOf(clock)));
            jar.write(ConstantPool.readClassFile(ShiftedClock.class.getClassLoader(), clock));
        }
    }

    /** Copies the classes that exist in no file, as in a program that was started with {@code java Main.java}. */
    private static void copyClassesFromMemory(Class<?> root, Path target) throws IOException {
        ClassLoader loader = root.getClassLoader();
        Set<String> seen = new HashSet<>();
        Deque<String> pending = new ArrayDeque<>(List.of(root.getName()));
        while (!pending.isEmpty()) {
            String name = pending.remove();
            URL url = seen.add(name) ? loader.getResource(ConstantPool.fileOf(name)) : null;
            if (url != null && !List.of("file", "jar", "jrt").contains(url.getProtocol())) {
                byte[] classFile = ConstantPool.readClassFile(loader, name);
                Path copy = Path.of(target.toString(), ConstantPool.fileOf(name));
                Files.createDirectories(Objects.requireNonNull(copy.getParent()));
                Files.write(copy, classFile);
                pending.addAll(new ConstantPool(classFile).classNames());
            }
        }
    }

    private static Path libraryLocation() throws IOException {
        return locationOf(OtherJvmMain.class)
                .orElseThrow(() -> new IOException("paxos-simulation was not loaded from a jar file or a directory"));
    }

    private static Optional<Path> locationOf(Class<?> type) {
        return Optional.ofNullable(type.getProtectionDomain().getCodeSource())
                .map(CodeSource::getLocation)
                .flatMap(OtherJvms::pathOf);
    }

    private static Optional<Path> pathOf(URL url) {
        if (!url.getProtocol().equals("file")) {
            return Optional.empty();
        }
        try {
            return Optional.of(Path.of(url.toURI()));
        } catch (URISyntaxException | IllegalArgumentException notEscaped) {
            return Optional.of(new File(url.getPath()).toPath());
        }
    }

    /**
     * Runs one more JVM. Returns a result for each state machine instance that finished there, and at least one.
     *
     * @throws MachineCallException if a method of the first instance failed
     */
    List<ReplayResult> runNext(JvmEnvironment environment) throws IOException, InterruptedException {
        PortableFiles.deleteIfExists(directory.resolve(OtherJvmMain.ERROR_FILE));
        PortableFiles.deleteIfExists(directory.resolve(OtherJvmMain.CALL_FAILURE_FILE));
        progress.begin("replaying the commands in JVM " + ++startedJvms);
        Process process = new ProcessBuilder(command(environment))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            for (int seconds = 1; !process.waitFor(1, TimeUnit.SECONDS); seconds++) {
                checkIo(seconds < TIMEOUT_SECONDS, "the other JVM did not finish within " + TIMEOUT_SECONDS + " s");
                progress.reportIfDue();
            }
        } finally {
            process.destroyForcibly();
        }
        List<ReplayResult> results = new ArrayList<>();
        for (int instance = 0; instance < OtherJvmMain.INSTANCES; instance++) {
            // If the state machine uses a native library, later instances fail: only one class loader can load it.
            Path file = OtherJvmMain.resultFile(directory, instance);
            if (Files.exists(file)) {
                results.add((ReplayResult) OtherJvmMain.read(file));
                PortableFiles.deleteIfExists(file);
            }
        }
        if (results.isEmpty()) {
            Path callFailure = directory.resolve(OtherJvmMain.CALL_FAILURE_FILE);
            if (Files.exists(callFailure)) {
                throw new MachineCallException((String) OtherJvmMain.read(callFailure), null);
            }
            Path error = directory.resolve(OtherJvmMain.ERROR_FILE);
            throw new IOException("the other JVM failed with "
                    + (Files.exists(error) ? Files.readString(error) : "exit code " + process.exitValue()));
        }
        return results;
    }

    private List<String> command(JvmEnvironment environment) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+IgnoreUnrecognizedVMOptions",
                "-XX:TieredStopAtLevel=1"));
        if (hasStores) {
            // Stores unpack native libraries there, and the JVM halts without deleting them.
            command.add("-Djava.io.tmpdir=" + directory);
        }
        command.addAll(environment.jvmOptions(directory.resolve(AGENT_FILE).toString()));
        command.addAll(List.of(
                "-cp",
                libraryLocation().toString(),
                OtherJvmMain.class.getName(),
                directory.toString(),
                Integer.toString(startedJvms),
                environment.name()));
        return command;
    }

    @Override
    public void close() throws IOException {
        new FileTree(directory).delete("");
    }
}
