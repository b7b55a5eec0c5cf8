// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class ShellTest {
    @Test
    void eachShellHasItsOwnCommands() {
        assertEquals("kill -9 42", Shell.POSIX.kill(42));
        assertEquals("taskkill /F /PID 42", Shell.WINDOWS.kill(42));
        assertEquals("grep tls", Shell.POSIX.filter("tls"));
        assertEquals("findstr tls", Shell.WINDOWS.filter("tls"));
    }

    @Test
    void onWindowsAnExplanationIsNoPartOfTheCommandsLine() {
        assertEquals("run    # effect", Shell.POSIX.explain("run", 6, "effect"));
        assertEquals(
                List.of("run", "      (effect)"),
                Shell.WINDOWS.explain("run", 6, "effect").lines().toList());
    }

    @Test
    void argumentsAreQuotedForTheShell() {
        assertEquals("java 'a b' 'it'\\''s' n1=a,n2=b", Shell.POSIX.join(List.of("java", "a b", "it's", "n1=a,n2=b")));
        assertEquals(
                "\"C:\\Program Files\\java\" C:\\kv.jar \"n1=a,n2=b\" \"C:\\a b\\\\\" \"R&D\" \"\"",
                Shell.WINDOWS.join(
                        List.of("C:\\Program Files\\java", "C:\\kv.jar", "n1=a,n2=b", "C:\\a b\\", "R&D", "")));
    }

    @Test
    void aQuotedProgramGetsAHintForPowerShell() {
        assertEquals("Start it again with:", Shell.WINDOWS.introduceRestart("C:\\java -jar"));
        assertEquals(
                "Start it again with (in PowerShell, put & and a space first):",
                Shell.WINDOWS.introduceRestart("\"C:\\Program Files\\java\" -jar"));
    }
}
