// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.login;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UsersFileTest {

    private static final String A = "a read sha256:" + "a".repeat(64) + "\n";
    private static final String B = "b read sha256:" + "b".repeat(64) + "\n";

    @TempDir
    Path home;

    private UsersFile load(String text) throws IOException {
        return new UsersFile(Files.writeString(home.resolve("users"), text), false, false);
    }

    @Test
    void unchangedFileIsNotParsedAgain() throws IOException {
        UsersFile file = load(A);
        UserList parsed = file.users();
        assertFalse(file.reload());
        assertFalse(file.reload());
        assertSame(parsed, file.users());
    }

    @Test
    void fileThatReturnsUnchangedEndsItsProblem() throws IOException {
        UsersFile file = load(A);
        Files.delete(home.resolve("users"));
        assertFalse(file.reload());
        assertEquals(1, file.problems().size());
        Files.writeString(home.resolve("users"), A);
        assertFalse(file.reload());
        assertEquals(List.of(), file.problems());
    }

    @Test
    void checksumCoversRightsAndPasswordsButNotTheirOrder() throws IOException {
        String checksum = load(A + B).checksum();
        assertEquals(checksum, load("# users\n" + B + A).checksum());
        for (String other : List.of(A, A + B.replace("read", "write"), A + B.replace(":b", ":c"))) {
            assertNotEquals(checksum, load(other).checksum());
        }
    }
}
