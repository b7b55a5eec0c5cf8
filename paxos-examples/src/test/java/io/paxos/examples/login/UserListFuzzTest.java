// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.login;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.MethodSource;

class UserListFuzzTest {

    /** Every error is one of a few fixed texts, so none can repeat a password. */
    private static final Pattern ERROR = Pattern.compile("line \\d+: ("
            + String.join(
                    "|",
                    "line \\d+ has the same user; put all passwords of a user on one line",
                    "word \\d+ is not sha256: and 64 hex digits; 'paxos-kv user add' writes such a hash",
                    "expected a name, a right and a password hash, separated by spaces",
                    "has a control character; save the file as plain text in UTF-8",
                    "the right must be read, write or admin",
                    "the groups of a right are numbers or ascending ranges from 1 to 1000000, without spaces, as in"
                            + " write:1-3,7",
                    "a name needs 1 to 64 ASCII letters, digits or . _ @ -, and begins with a letter or digit",
                    "only the user default, in lower case, may have the password none",
                    "this is the hash of an empty password")
            + ")");

    static Stream<byte[]> files() {
        return Stream.concat(
                UserListTest.savedFiles(),
                Stream.of("7,1-3,2-4", "3-1", "1,", "9999999")
                        .map(groups -> ("default write:" + groups + " none").getBytes(UTF_8)));
    }

    @MethodSource("files")
    @FuzzTest(maxDuration = "2m")
    void usersFileIsReadOrRefusedWithItsLine(byte[] content) {
        UserList users;
        try {
            users = UserList.parse(content);
        } catch (IllegalArgumentException refused) {
            assertTrue(ERROR.matcher(refused.getMessage()).matches(), refused::toString);
            return;
        }
        String written = users.byName().values().stream().map(User::format).collect(Collectors.joining("\n"));
        assertEquals(users, UserList.parse(written.getBytes(UTF_8)));
    }

    static Stream<byte[]> passwords() {
        return Stream.of("\ufeffsecret\r\n", "a b", "a\nb", "").map(text -> text.getBytes(UTF_8));
    }

    @MethodSource("passwords")
    @FuzzTest(maxDuration = "2m")
    void passwordFileIsOneLineOrRefused(byte[] content) {
        String password;
        try {
            password = SecretText.passwordOf(content);
        } catch (IllegalArgumentException refused) {
            assertTrue(
                    refused.getMessage().matches("(expected one line|the text is not|the password is longer).{1,40}"));
            return;
        }
        assertEquals(password, SecretText.passwordOf((password + "\r\n").getBytes(UTF_8)));
    }
}
