// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Finds the programs that {@code .ci/install-redis-clients} installs, or else those of the system. */
final class RedisPrograms {

    static final Path HOME = Path.of("target", "redis").toAbsolutePath();

    private RedisPrograms() {}

    /** Returns the first candidate that succeeds with the arguments. Skips the test if there is none. */
    static String require(String what, String program, String... arguments) {
        for (String candidate :
                List.of(HOME.resolve("conda/bin/" + program).toString(), program, "/usr/bin/" + program)) {
            if (Tools.run(Stream.concat(Stream.of(candidate), Stream.of(arguments))
                            .toArray(String[]::new))
                    .isFine()) {
                return candidate;
            }
        }
        Tools.skip("test with " + what, "it is not installed; run .ci/install-redis-clients");
        throw new AssertionError("unreachable");
    }

    /** Returns a test resource: a client program or the transcript. */
    static Path resource(String name) {
        return Path.of("src", "test", "resources", "redis", name).toAbsolutePath();
    }
}
