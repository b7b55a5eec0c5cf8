// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import io.paxos.StateMachine;
import io.paxos.internal.simulation.Simulator;
import java.io.IOException;
import java.lang.instrument.ClassDefinition;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One copy of the library that holds one planted bug after another, so the JVM loads and compiles it only once.
 *
 * <p>All its static initializers run before the first bug. So no bug leaves a wrong constant to the next one, and a
 * bug in an initializer has no effect here.
 */
final class WarmLibrary {

    private final ClassLoader loader = new MutantLibrary.Loader(Map.of());

    /** The classes of the copy by name. Empty before the first bug. */
    private final Map<String, Class<?>> classes = new HashMap<>();

    /** The original definitions of the classes that hold the current bug. */
    private List<ClassDefinition> originals = List.of();

    /**
     * Replaces the current bug with the given classes, in one swap because each swap pauses the JVM.
     *
     * @return the library, valid until the next call. Empty if the JVM cannot swap these classes
     */
    Optional<MutantLibrary> with(Map<String, byte[]> changed) throws IOException, ClassNotFoundException {
        if (classes.isEmpty()) {
            load();
        }
        Map<Class<?>, ClassDefinition> swaps = new HashMap<>();
        originals.forEach(original -> swaps.put(original.getDefinitionClass(), original));
        List<ClassDefinition> replaced = new ArrayList<>();
        for (Map.Entry<String, byte[]> each : changed.entrySet()) {
            Class<?> type = classes.get(each.getKey());
            if (type == null) {
                return Optional.empty();
            }
            byte[] original = MutantLibrary.classFile(type.getName());
            if (!Arrays.equals(original, each.getValue())) {
                // A synthetic class numbers the cases of enum switches. The old numbers could cause a different bug.
                if (type.isSynthetic() || (type.isRecord() && !swapsBack(type, each.getValue()))) {
                    return Optional.empty();
                }
                swaps.put(type, new ClassDefinition(type, each.getValue()));
                replaced.add(new ClassDefinition(type, original));
            }
        }
        if (!ClassSwapper.trySwap(swaps.values().toArray(ClassDefinition[]::new))) {
            return Optional.empty();
        }
        originals = replaced;
        return Optional.of(new MutantLibrary(loader));
    }

    /**
     * JDK 17 refuses to swap a few records back. This tries it on a separate copy of the class. A record with nested
     * classes is not even tried, because the JVM can crash while it compares their names.
     */
    private static boolean swapsBack(Class<?> record, byte[] changed) throws ClassNotFoundException {
        if (record.getNestHost() == record && record.getNestMembers().length > 1) {
            return false;
        }
        String name = record.getName();
        Class<?> copy = new MutantLibrary.Loader(Map.of()).loadClass(name);
        return ClassSwapper.trySwap(new ClassDefinition(copy, changed))
                && ClassSwapper.trySwap(new ClassDefinition(copy, MutantLibrary.classFile(name)));
    }

    private void load() throws IOException, ClassNotFoundException {
        for (Class<?> part : List.of(StateMachine.class, Simulator.class)) {
            Path place = MutantLibrary.placeOf(part);
            if (Files.isDirectory(place)) {
                load(place);
            } else {
                try (FileSystem jar = FileSystems.newFileSystem(place)) {
                    load(jar.getPath("/"));
                }
            }
        }
    }

    private void load(Path root) throws IOException, ClassNotFoundException {
        try (Stream<Path> files = Files.walk(root.resolve("io"))) {
            for (Path file : files.filter(each -> each.toString().endsWith(".class"))
                    .sorted()
                    .toList()) {
                String name = root.relativize(file)
                        .toString()
                        .replace(".class", "")
                        .replace(root.getFileSystem().getSeparator(), ".");
                classes.put(name, Class.forName(name, true, loader));
            }
        }
    }
}
