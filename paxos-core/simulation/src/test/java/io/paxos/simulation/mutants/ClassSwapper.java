// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import java.io.IOException;
import java.lang.instrument.ClassDefinition;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import javax.management.JMException;
import javax.management.ObjectName;
import org.jspecify.annotations.Nullable;

/** A Java agent that replaces the method bodies of loaded classes, as a debugger does. */
public final class ClassSwapper {

    private static volatile @Nullable Instrumentation instrumentation;

    private ClassSwapper() {}

    /** The JVM calls this when it loads the agent. */
    public static void agentmain(@Nullable String arguments, Instrumentation given) {
        instrumentation = given;
    }

    /** Replaces all the classes or none. Returns false if one of them adds or removes a field or a method. */
    static boolean trySwap(ClassDefinition... classes) {
        try {
            if (instrumentation == null) {
                loadAgent();
            }
            Objects.requireNonNull(instrumentation, "the JVM needs -XX:+EnableDynamicAgentLoading")
                    .redefineClasses(classes);
            return true;
        } catch (UnsupportedOperationException otherMembers) {
            return false;
        } catch (IOException | JMException | ClassNotFoundException | UnmodifiableClassException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void loadAgent() throws IOException, JMException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
        manifest.getMainAttributes().putValue("Agent-Class", ClassSwapper.class.getName());
        manifest.getMainAttributes().putValue("Can-Redefine-Classes", "true");
        Path jar = Files.createTempFile(Path.of("target"), "class-swapper", ".jar");
        new JarOutputStream(Files.newOutputStream(jar), manifest).close();
        ManagementFactory.getPlatformMBeanServer()
                .invoke(
                        new ObjectName("com.sun.management:type=DiagnosticCommand"),
                        "jvmtiAgentLoad",
                        new Object[] {new String[] {jar.toString()}},
                        new String[] {String[].class.getName()});
    }
}
