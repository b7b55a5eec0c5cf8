// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.login;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.internal.session.SessionUser;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * One line of the users file.
 *
 * @param passwords any of them is accepted, so that a password can be replaced without downtime. Empty if the user
 *     needs none, which only {@code default} may
 */
record User(String name, UserRight right, List<PasswordHash> passwords) {

    static final String NO_PASSWORD = "none";

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._@-]{0,63}");

    User {
        passwords = List.copyOf(passwords);
        checkArgument(
                isName(name),
                "a name needs 1 to 64 ASCII letters, digits or . _ @ -, and begins with a letter or digit");
        if (passwords.isEmpty() && !name.equals(SessionUser.DEFAULT_NAME)) {
            throw new IllegalArgumentException("only the user default, in lower case, may have the password none");
        }
        checkArgument(!passwords.contains(PasswordHash.EMPTY), "this is the hash of an empty password");
    }

    static boolean isName(String text) {
        return NAME.matcher(text).matches();
    }

    boolean accepts(PasswordHash password) {
        return passwords.isEmpty() || passwords.contains(password);
    }

    /** Returns the line for the users file. */
    String format() {
        String words = passwords.stream().map(PasswordHash::format).collect(Collectors.joining(" "));
        return name + " " + right + " " + (passwords.isEmpty() ? NO_PASSWORD : words);
    }
}
