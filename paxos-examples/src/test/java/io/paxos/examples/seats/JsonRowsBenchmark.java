// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.seats;

import io.paxos.build.RoundTable;
import io.paxos.transport.netty.Ports;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntSupplier;

/**
 * Compares the rates of JSON rows in this build with those in another one. Each build runs one node in this JVM, so the
 * codec has a larger share of the work than in a cluster. Each round measures both builds, in alternating order.
 *
 * <p>The arguments are a new directory, the number of rounds, and the {@code paxos-kv.jar} of the other build.
 */
final class JsonRowsBenchmark {
    private static final int WARM_UP_ROUNDS = 6;
    private static final long ROUND_NANOS = 400_000_000;

    private JsonRowsBenchmark() {}

    public static void main(String[] arguments) throws Exception {
        Path home = Files.createDirectory(Path.of(arguments[0]));
        String classPath = System.getProperty("java.class.path");
        Map<String, IntSupplier> ours = start(classPath, home.resolve("ours"));
        Map<String, IntSupplier> others = start(arguments[2] + File.pathSeparator + classPath, home.resolve("other"));
        var results = new RoundTable();
        for (int round = -WARM_UP_ROUNDS; round < Integer.parseInt(arguments[1]); round++) {
            for (String name : ours.keySet()) {
                boolean isOursFirst = round % 2 == 0;
                double first = rateOf((isOursFirst ? ours : others).get(name));
                double second = rateOf((isOursFirst ? others : ours).get(name));
                double rate = isOursFirst ? first : second;
                double other = isOursFirst ? second : first;
                if (round >= 0) {
                    results.add(name, Map.of("per second", rate, "other", other, "ratio", rate / other));
                }
            }
        }
        results.printMedians("per second", "other", "ratio");
        System.exit(0);
    }

    /** Each build gets its own copy of Jackson, so that the JIT compiler keeps their profiles apart. */
    @SuppressWarnings("unchecked") // The method returns this type.
    private static Map<String, IntSupplier> start(String classPath, Path directory) throws Exception {
        List<URL> urls = new ArrayList<>();
        for (String entry : classPath.split(File.pathSeparator, -1)) {
            urls.add(Path.of(entry).toUri().toURL());
        }
        var loader = new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
        Thread.currentThread().setContextClassLoader(loader);
        return (Map<String, IntSupplier>) loader.loadClass(JsonRows.class.getName())
                .getMethod("start", Path.class, int.class)
                .invoke(null, directory, Ports.free());
    }

    private static double rateOf(IntSupplier work) {
        long start = System.nanoTime();
        long rows = 0;
        while (System.nanoTime() - start < ROUND_NANOS) {
            rows += work.getAsInt();
        }
        return rows * 1e9 / (System.nanoTime() - start);
    }
}
