// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.login;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.internal.base.PlainText;
import io.paxos.internal.session.SessionUser;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The content of a users file. Immutable.
 * <pre>
 * # name    right        passwords
 * billing   write        sha256:5be1… sha256:c09e…
 * tenant    write:1-3,7  sha256:77af…
 * default   read         none
 * </pre>
 */
record UserList(Map<String, User> byName) {

    private static final Pattern BLANKS = Pattern.compile("[\\h\\f]+");

    /**
     * Reads a file, which may have no user.
     *
     * @throws IllegalArgumentException with the number of the first wrong line, and none of its content
     */
    static UserList parse(byte[] content) {
        Map<String, User> users = new LinkedHashMap<>();
        Map<String, Integer> lineByName = new HashMap<>();
        int number = 0;
        for (String line : PlainText.decode(content).lines().toList()) {
            number++;
            List<String> words = BLANKS.splitAsStream(line)
                    .filter(word -> !word.isEmpty())
                    .takeWhile(word -> !word.startsWith("#"))
                    .toList();
            if (words.isEmpty()) {
                continue;
            }
            try {
                User user = parseLine(words);
                Integer earlier = lineByName.putIfAbsent(user.name(), number);
                if (earlier != null) {
                    throw new IllegalArgumentException(
                            "line " + earlier + " has the same user; put all passwords of a user on one line");
                }
                users.put(user.name(), user);
            } catch (IllegalArgumentException invalid) {
                throw new IllegalArgumentException("line " + number + ": " + invalid.getMessage(), invalid);
            }
        }
        return new UserList(Collections.unmodifiableMap(users));
    }

    private static User parseLine(List<String> words) {
        if (words.stream().anyMatch(word -> word.chars().anyMatch(Character::isISOControl))) {
            throw new IllegalArgumentException("has a control character; save the file as plain text in UTF-8");
        }
        checkArgument(words.size() >= 3, "expected a name, a right and a password hash, separated by spaces");
        UserRight right = UserRight.parse(words.get(1));
        if (words.size() == 3 && words.get(2).equalsIgnoreCase(User.NO_PASSWORD)) {
            return new User(words.get(0), right, List.of());
        }
        List<PasswordHash> passwords = new ArrayList<>();
        for (String word : words.subList(2, words.size())) {
            passwords.add(PasswordHash.parse(word)
                    .orElseThrow(() -> new IllegalArgumentException("word " + (passwords.size() + 3)
                            + " is not sha256: and 64 hex digits; 'paxos-kv user add' writes such a hash")));
        }
        return new User(words.get(0), right, passwords);
    }

    /** Returns the user's right, or empty if there is no such user or the password is wrong. */
    Optional<UserRight> rightOf(String name, PasswordHash password) {
        return Optional.ofNullable(byName.get(name))
                .filter(user -> user.accepts(password))
                .map(User::right);
    }

    /** Ignores comments and order. It has only 16 bits, so that it cannot confirm a guessed password. */
    String checksum() {
        String text = byName.values().stream()
                .map(user -> user.name() + " " + user.right() + " "
                        + user.passwords().stream()
                                .map(PasswordHash::format)
                                .sorted()
                                .distinct()
                                .toList())
                .sorted()
                .collect(Collectors.joining("\n"));
        String hash = PasswordHash.of(text.getBytes(StandardCharsets.UTF_8)).format();
        return hash.substring(hash.length() - 4);
    }

    boolean allowsAnonymous() {
        return rightOf(SessionUser.DEFAULT_NAME, PasswordHash.EMPTY).isPresent();
    }
}
