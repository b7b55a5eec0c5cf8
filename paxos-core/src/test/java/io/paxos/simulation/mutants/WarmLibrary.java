// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import io.paxos.simulation.Simulation;
import java.io.File;
import java.io.IOException;
import java.lang.instrument.ClassDefinition;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * One copy of the library that holds one planted bug after another, so the JVM loads and compiles it only once.
 *
 * <p>All its static initializers run before the first bug. So no bug leaves a wrong constant to the next one, and a
 * bug in an initializer has no effect here.
 */
final class WarmLibrary {

    /** The classes of the copy by name. Empty if no intact copy is loaded. */
    private final Map<String, Class<?>> classes = new HashMap<>();

    /** Returns whether the seed violates its property with these classes. False also if the JVM cannot swap them. */
    boolean shows(Map<String, byte[]> changed, RunKind runs, Kill kill) throws IOException, ClassNotFoundException {
        if (classes.isEmpty()) {
            load();
        }
        List<ClassDefinition> planted = new ArrayList<>();
        List<ClassDefinition> originals = new ArrayList<>();
        for (Map.Entry<String, byte[]> each : changed.entrySet()) {
            Class<?> type = classes.get(each.getKey());
            if (type == null) {
                return false;
            }
            byte[] original = MutantLibrary.classFile(type.getName());
            if (!Arrays.equals(original, each.getValue())) {
                // A synthetic class numbers the cases of enum switches. The old numbers could cause a different bug.
                if (type.isSynthetic()) {
                    return false;
                }
                planted.add(new ClassDefinition(type, each.getValue()));
                originals.add(new ClassDefinition(type, original));
            }
        }
        if (!ClassSwapper.trySwap(planted)) {
            return false;
        }
        ClassLoader loader = classes.get(Simulation.class.getName()).getClassLoader();
        String[] violation = new MutantLibrary(loader, runs).seeds().apply(kill.seed());
        // JDK 17 refuses to swap a few classes back. Then neither the copy nor its result is used.
        if (!ClassSwapper.trySwap(originals)) {
            classes.clear();
            return false;
        }
        return violation.length > 0 && violation[0].equals(kill.property());
    }

    private void load() throws IOException, ClassNotFoundException {
        ClassLoader loader = new MutantLibrary.Loader(Map.of());
        Path root = MutantLibrary.placeOf(Simulation.class);
        try (Stream<Path> files = Files.walk(root.resolve("io"))) {
            for (Path file : files.filter(each -> each.toString().endsWith(".class"))
                    .sorted()
                    .toList()) {
                String name =
                        root.relativize(file).toString().replace(".class", "").replace(File.separatorChar, '.');
                classes.put(name, Class.forName(name, true, loader));
            }
        }
    }
}
