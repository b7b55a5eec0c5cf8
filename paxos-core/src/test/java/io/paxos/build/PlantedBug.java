// SPDX-License-Identifier: Apache-2.0
package io.paxos.build;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import javax.tools.ToolProvider;

/** A deliberate bug in a class outside the simulator: {@code replacement} replaces {@code original} in its source. */
public record PlantedBug(Class<?> target, String original, String replacement) {

    private static final String CLASS_PATH = System.getProperty("java.class.path");

    /**
     * Compiles the bug into {@code output}, and runs a test method that must fail. Returns the failure's text.
     *
     * @param seeds the arguments of that method, each a {@code long}
     */
    public String failureOf(Class<?> testClass, String methodName, Path output, Long... seeds)
            throws IOException, ReflectiveOperationException {
        compile(output);
        List<URL> urls = new ArrayList<>(List.of(output.toUri().toURL()));
        for (String entry : CLASS_PATH.split(File.pathSeparator, -1)) {
            urls.add(Path.of(entry).toUri().toURL());
        }
        try (var loader = new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            Class<?> type = loader.loadClass(testClass.getName());
            Constructor<?> constructor = type.getDeclaredConstructor();
            Method test = type.getDeclaredMethod(
                    methodName, Collections.nCopies(seeds.length, long.class).toArray(Class<?>[]::new));
            constructor.setAccessible(true);
            test.setAccessible(true);
            Object instance = constructor.newInstance();
            return String.valueOf(assertThrows(
                            InvocationTargetException.class, () -> test.invoke(instance, (Object[]) seeds))
                    .getCause());
        }
    }

    /** Writes the changed classes into {@code output}. */
    public void compile(Path output) throws IOException {
        Path module = Repository.MODULES.stream()
                .map(Repository.ROOT::resolve)
                .filter(each -> Files.exists(sourceIn(each)))
                .findFirst()
                .orElseThrow(() -> new IOException("no module has the source of " + target.getName()));
        compile(module, output);
    }

    private Path sourceIn(Path module) {
        return module.resolve("src/main/java/" + target.getName().replace('.', '/') + ".java");
    }

    /** Compiles the bug into {@code output}. The source of the target is in the directory {@code module}. */
    public void compile(Path module, Path output) throws IOException {
        Path path = sourceIn(module);
        String source = Files.readString(path);
        assertTrue(source.contains(original), "the source has changed; update the planted bug");
        Path file = Files.writeString(output.resolve(path.getFileName()), source.replace(original, replacement));
        String[] arguments = {
            "-proc:none", "-encoding", "UTF-8", "-cp", CLASS_PATH, "-d", output.toString(), file.toString()
        };
        assertEquals(0, ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments));
    }
}
