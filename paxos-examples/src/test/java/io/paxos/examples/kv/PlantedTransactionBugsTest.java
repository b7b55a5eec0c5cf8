// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compiles {@link Transaction} with bugs that execute part of a transaction. {@link TransactionTest} must fail. */
class PlantedTransactionBugsTest {

    private static final Path SOURCE = Path.of("src/main/java/io/paxos/examples/kv/Transaction.java");
    private static final String CLASS_PATH = System.getProperty("java.class.path");

    @TempDir
    Path output;

    @Test
    void commandThatRunsBeforeExecIsCaught() throws Exception {
        plant("return add(submit.command());", "return submit;");
        assertCaught();
    }

    @Test
    void execThatIgnoresARejectedCommandIsCaught() throws Exception {
        plant("if (failed) {", "if (false) {");
        assertCaught();
    }

    private void plant(String original, String replacement) throws Exception {
        String source = Files.readString(SOURCE);
        assertTrue(source.contains(original), "the source has changed; update the planted bug");
        Path file = Files.writeString(output.resolve("Transaction.java"), source.replace(original, replacement));
        String[] arguments = {
            "-proc:none", "-encoding", "UTF-8", "-cp", CLASS_PATH, "-d", output.toString(), file.toString()
        };
        assertEquals(0, ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments));
    }

    private void assertCaught() throws Exception {
        List<URL> urls = new ArrayList<>(List.of(output.toUri().toURL()));
        for (String entry : CLASS_PATH.split(File.pathSeparator, -1)) {
            urls.add(Path.of(entry).toUri().toURL());
        }
        try (var loader = new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            Class<?> type = loader.loadClass(TransactionTest.class.getName());
            Constructor<?> constructor = type.getDeclaredConstructor();
            Method test = type.getDeclaredMethod("transactionWithARejectedCommandSubmitsNothing");
            constructor.setAccessible(true);
            test.setAccessible(true);
            Object instance = constructor.newInstance();
            String failure = String.valueOf(assertThrows(InvocationTargetException.class, () -> test.invoke(instance))
                    .getCause());
            assertTrue(failure.contains("a command reached the log"), failure);
        }
    }
}
