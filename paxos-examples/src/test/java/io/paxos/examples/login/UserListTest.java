// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.login;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.transport.netty.ClientRight;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class UserListTest {

    private static final PasswordHash PASSWORD = PasswordHash.of("abc".getBytes(UTF_8));

    /** The test vector of SHA-256 for "abc". */
    private static final String HASH = "sha256:ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad";

    private static final String PLAIN = "# name right password\nbilling write " + HASH + "\ndefault read none\n";

    private static UserList parse(String text) {
        return UserList.parse(text.getBytes(UTF_8));
    }

    @Test
    void sampleFileGivesEachUserItsRight() throws IOException {
        UserList users = UserList.parse(Files.readAllBytes(Path.of("src/test/resources/login/users.txt")));
        assertEquals(Optional.of(new UserRight(ClientRight.WRITE, List.of())), users.rightOf("billing", PASSWORD));
        assertEquals(Optional.of(new UserRight(ClientRight.ADMIN, List.of())), users.rightOf("root", PASSWORD));
        assertEquals(
                Optional.of(new UserRight(ClientRight.ADMIN, List.of())),
                users.rightOf("root", PasswordHash.of("abd".getBytes(UTF_8))));
        assertEquals(
                Optional.of(new UserRight(ClientRight.READ, List.of())), users.rightOf("default", PasswordHash.EMPTY));
        assertEquals(Optional.empty(), users.rightOf("billing", PasswordHash.EMPTY));
        assertEquals(Optional.empty(), users.rightOf("Billing", PASSWORD));
        assertEquals(Optional.empty(), users.rightOf("billing", PasswordHash.of(HASH.getBytes(UTF_8))));
    }

    @Test
    void groupsAreMergedAndCountForTheChecksum() {
        UserRight right = UserRight.parse("Write:7,2-4,1,3");
        assertEquals("write:1-4,7", right.toString());
        assertEquals(
                List.of(1, 2, 3, 4, 7),
                IntStream.rangeClosed(0, 9).filter(right::covers).boxed().toList());
        assertNotEquals(
                parse("default write none").checksum(),
                parse("default write:1 none").checksum());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            write       | write:1   | true
            write:1,2-3 | read:1-2  | true
            write:1,3   | write:1-3 | false
            admin:1     | read      | false
            read        | write:1   | false
            """)
    void rightIncludesAnotherOnlyWithAllOfItsGroups(String right, String other, boolean expected) {
        assertEquals(expected, UserRight.parse(right).includes(UserRight.parse(other)));
    }

    @Test
    void serverWithOneLogRefusesAUserWithGroups(@TempDir Path home) throws IOException {
        Path file = Files.writeString(home.resolve("users"), "billing write:1 " + HASH);
        assertEquals(
                file + ": the user billing is limited to groups, but this server has no --groups",
                assertThrows(IOException.class, () -> new UsersFile(file, false, false))
                        .getMessage());
    }

    static Stream<byte[]> savedFiles() {
        Stream<String> texts = Stream.of(
                PLAIN.replace("\n", "\r\n"),
                PLAIN.replace("\n", "\r"),
                "\ufeff" + PLAIN.replace("default", "\ufeffdefault"),
                PLAIN.replace(" ", "\t\t"),
                PLAIN.replace(" ", "\u00a0"),
                PLAIN.replace("\n", "  # a comment\n\n  "),
                PLAIN.strip(),
                PLAIN.replace(HASH, HASH.toUpperCase(Locale.ROOT))
                        .replace("write", "Write")
                        .replace("none", "NONE"));
        return Stream.concat(
                texts.map(text -> text.getBytes(UTF_8)),
                Stream.of(("# caf\u00e9\n" + PLAIN).getBytes(StandardCharsets.ISO_8859_1)));
    }

    @ParameterizedTest
    @MethodSource("savedFiles")
    void fileIsReadAsPeopleSaveIt(byte[] content) {
        assertEquals(parse(PLAIN), UserList.parse(content));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            hunter2                          | expected a name, a right and a password hash
            orders write hunter2             | word 3 is not sha256:
            orders write sha256:hunter2      | word 3 is not sha256:
            orders write HASH hunter2        | word 4 is not sha256:
            orders write: HASH               | the groups of a right
            orders write:0 HASH              | the groups of a right
            orders write:3-1 HASH            | the groups of a right
            orders write:1, 2 HASH           | the groups of a right
            orders write:1000001 HASH        | the groups of a right
            orders write:hunter2 HASH        | the groups of a right
            orders hunter2 HASH              | the right must be read, write or admin
            orders \033[1mwrite HASH          | has a control character
            hunter2! write HASH              | a name needs
            hunter2 write none               | only the user default
            default write none HASH          | word 3 is not sha256:
            billing read HASH # hunter2      | line 2 has the same user
            a read sha256:e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855 | this is the hash
            """)
    void wrongLineIsNamedByItsNumberOnly(String line, String reason) {
        var refused = assertThrows(IllegalArgumentException.class, () -> parse(PLAIN + line.replace("HASH", HASH)));
        assertTrue(refused.getMessage().startsWith("line 4: " + reason), refused::toString);
        assertFalse(refused.getMessage().contains("hunter2"), refused::toString);
    }

    @Test
    void unusableFileLeavesTheOldUsersInForce(@TempDir Path home) throws IOException {
        Path file = Files.writeString(home.resolve("users"), "billing write " + HASH);
        UsersFile users = new UsersFile(file, true, false);
        Map<String, String> reasons =
                Map.of("\nbilling hunter2", "line 2: ", "# none", "has no user", PLAIN, "--protected-mode forbids");
        for (Map.Entry<String, String> each : reasons.entrySet()) {
            Files.writeString(file, each.getKey());
            assertFalse(users.reload());
            assertFalse(users.reload());
            assertTrue(users.problems().get(0).contains(each.getValue()), users.problems()::toString);
        }
        Files.delete(file);
        assertFalse(users.reload());
        assertEquals(List.of("kept the old users: " + file + ": no such file"), users.problems());
        assertEquals(Optional.of(new UserRight(ClientRight.WRITE, List.of())), users.rightOf("billing", PASSWORD));

        Files.writeString(file, "billing read " + HASH);
        assertFalse(users.reload(), "the file may be incomplete");
        assertTrue(users.reload());
        assertEquals(Optional.of(new UserRight(ClientRight.READ, List.of())), users.rightOf("billing", PASSWORD));
        assertEquals(List.of(), users.problems());
    }
}
