// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.login;

import io.paxos.internal.base.Sha256;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The SHA-256 hash of a password. A fast hash suffices, because passwords are long and random. A slow one would let
 * any client use up the processor.
 */
public final class PasswordHash {

    /** The hash that a client presents if it does not log in. */
    public static final PasswordHash EMPTY = of(new byte[0]);

    private static final String PREFIX = "sha256:";
    private static final Pattern FORMAT = Pattern.compile("(?i)" + PREFIX + "[0-9a-f]{64}");

    private final byte[] digest;

    private PasswordHash(byte[] digest) {
        this.digest = digest;
    }

    /** Hashes a password. */
    public static PasswordHash of(byte[] password) {
        return new PasswordHash(Sha256.of(password));
    }

    /** Reads a word of the users file. Returns empty if it is no hash. */
    static Optional<PasswordHash> parse(String word) {
        return FORMAT.matcher(word).matches()
                ? Optional.of(new PasswordHash(HexFormat.of().parseHex(word, PREFIX.length(), word.length())))
                : Optional.empty();
    }

    /** Returns the word for the users file. */
    String format() {
        return PREFIX + HexFormat.of().formatHex(digest);
    }

    /** Compares in constant time. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof PasswordHash that && MessageDigest.isEqual(digest, that.digest);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(digest);
    }

    @Override
    public String toString() {
        return PREFIX + "...";
    }
}
