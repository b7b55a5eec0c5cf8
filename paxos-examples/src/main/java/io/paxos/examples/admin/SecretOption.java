// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.admin;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.internal.base.PlainText;
import io.paxos.transport.netty.internal.connect.SmallFiles;
import io.paxos.transport.netty.internal.tls.ClusterSecret;
import java.io.IOException;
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
        checkArgument(!ClusterSecret.appearsIn(secret), "the admin port needs the admin secret, not the cluster's");
        return secret;
    }

    static String read(Path file) {
        try {
            return PlainText.decode(SmallFiles.read(file, FILE_BYTES_MAX));
        } catch (IllegalArgumentException otherEncoding) {
            throw new IllegalArgumentException(file + ": " + otherEncoding.getMessage(), otherEncoding);
        } catch (IOException unreadable) {
            throw new IllegalArgumentException("cannot read the secret: " + unreadable.getMessage(), unreadable);
        }
    }
}
