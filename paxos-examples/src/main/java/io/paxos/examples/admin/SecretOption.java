// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.admin;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.internal.base.PlainText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** The secret for changes through an admin port. It is never an argument, which other users could see. */
public final class SecretOption {

    private static final String VARIABLE = "PAXOS_ADMIN_SECRET";
    private static final int FILE_BYTES_MAX = 4_096;

    @Option(
            names = "--secret-file",
            scope = ScopeType.INHERIT,
            paramLabel = "FILE",
            description = "The secret of an admin port (default: the variable " + VARIABLE + ").")
    private @Nullable Path file;

    /**
     * Returns the secret, or an empty string if none is given.
     *
     * @throws IllegalArgumentException if the file is unreadable, or the text cannot be a secret
     */
    public String value() {
        String text = file != null ? read(file) : Objects.requireNonNullElse(System.getenv(VARIABLE), "");
        String secret = PlainText.trim(text);
        checkArgument(secret.matches("[!-~]*+"), "the secret must be one word of printable ASCII characters");
        return secret;
    }

    static String read(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            return PlainText.decode(in.readNBytes(FILE_BYTES_MAX));
        } catch (IllegalArgumentException otherEncoding) {
            throw new IllegalArgumentException(file + ": " + otherEncoding.getMessage(), otherEncoding);
        } catch (IOException unreadable) {
            throw new IllegalArgumentException("cannot read the secret from " + file + ": " + unreadable, unreadable);
        }
    }
}
