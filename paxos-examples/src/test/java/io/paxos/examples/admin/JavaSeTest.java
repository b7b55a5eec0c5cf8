// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The server and its admin port must start on a runtime that has only the modules of Java SE. */
class JavaSeTest {
    private static final Pattern JDK_CLASS = Pattern.compile("(?<![\\w.\"])(com\\.sun|sun|jdk)(\\.[a-z]+)+\\.[A-Z]");

    @Test
    void noSourceNamesAClassOutsideJavaSe() throws IOException {
        List<Path> offenders = new ArrayList<>();
        try (Stream<Path> files = Files.walk(Path.of("src", "main", "java"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (JDK_CLASS.matcher(Files.readString(file)).find()) {
                    offenders.add(file);
                }
            }
        }

        assertEquals(List.of(), offenders);
    }
}
