// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.report;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.base.LibraryVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class LibraryVersionTest {

    @Test
    void theVersionIsThatOfThePom() throws IOException {
        String pom = Files.readString(Path.of("..", "pom.xml"));

        assertEquals(pom.replaceFirst("(?s).*?<version>(.*?)<.*", "$1"), LibraryVersion.TEXT);
    }
}
