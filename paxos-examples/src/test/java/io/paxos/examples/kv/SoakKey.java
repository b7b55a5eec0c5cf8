// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.function.UnaryOperator;

/**
 * A key with one writer, which reads each acknowledged value before it overwrites it. {@code ONCE} allows retries, so
 * exactly one value is correct. The read is a separate command, because the servers cache the replies to {@code ONCE}.
 */
final class SoakKey {
    private static final int VALUE_BYTES = 32 << 10;

    private final String name;
    private long version;

    SoakKey(String name) {
        this.name = name;
    }

    /** Writes the next version. The server must return the reply of the acknowledged command. */
    void write(UnaryOperator<String> server) {
        check(server);
        version++;
        assertEquals("+OK", server.apply("ONCE " + name + " " + version + " SET " + name + " " + value(version)));
    }

    void check(UnaryOperator<String> server) {
        String found = server.apply("GET " + name);
        if (!found.equals(version == 0 ? "$-1" : value(version))) {
            String actual = found.equals("$-1") ? "the key is missing" : "the reply is " + found;
            throw new AssertionError(
                    "write %d of %s was acknowledged last, but %.120s".formatted(version, name, actual));
        }
    }

    private String value(long number) {
        String unit = number + "@" + name + ",";
        return unit.repeat(VALUE_BYTES / unit.length());
    }
}
