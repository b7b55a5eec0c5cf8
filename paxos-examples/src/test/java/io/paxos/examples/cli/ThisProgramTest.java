// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.examples.kv.Main;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class ThisProgramTest {

    @Test
    void commandWithAClassPathNamesTheMainClass() throws IOException {
        List<String> command = ThisProgram.command(List.of("-Xmx64m"));
        assertEquals(
                List.of("-Xmx64m", "-cp", System.getProperty("java.class.path"), Main.class.getName()),
                command.subList(1, command.size()));
    }
}
