// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;

/**
 * Loads saved fuzzing inputs from {@code src/test/resources/fuzz/NAME.hex} of the module under test. Each line holds
 * one input in hexadecimal. A {@code #} begins a comment.
 *
 * <p>This command searches for new inputs:
 * <pre>
 * JAZZER_FUZZ=1 mvn -pl paxos-core test -Djazzer.hooks=true -Dtest='JournalFuzzTest#recordsAreReadOrRefused*'
 * </pre>
 *
 * <p>Append a failing input to the matching {@code .hex} file with {@code xxd -p -c 0 FILE}, and write a named test for
 * it. Then delete the binary file.
 */
public final class FuzzSeeds {

    private FuzzSeeds() {}

    /** Returns the inputs of the named file. Throws if the file is missing or has no input. */
    public static List<byte[]> of(String name) throws IOException {
        String file = "/fuzz/" + name + ".hex";
        try (InputStream in = FuzzSeeds.class.getResourceAsStream(file)) {
            if (in == null) {
                throw new IOException(file + " is not on the class path");
            }
            List<byte[]> seeds = new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .map(line -> line.replaceFirst("#.*", "").strip())
                    .filter(line -> !line.isEmpty())
                    .map(HexFormat.of()::parseHex)
                    .toList();
            if (seeds.isEmpty()) {
                throw new IOException(file + " holds no input");
            }
            return seeds;
        }
    }
}
