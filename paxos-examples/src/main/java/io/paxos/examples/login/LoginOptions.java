// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.login;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.internal.base.PlainText;
import io.paxos.internal.session.SessionUser;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** The options with which a command logs in and uses TLS. A password is never an argument, which others could see. */
public final class LoginOptions {

    private static final String USER_VARIABLE = "PAXOS_USER";
    private static final String PASSWORD_VARIABLE = "PAXOS_PASSWORD";

    @Option(
            names = "--user",
            scope = ScopeType.INHERIT,
            paramLabel = "NAME",
            description = "The user to log in as (default: the variable " + USER_VARIABLE + ").")
    private @Nullable String user;

    @Option(
            names = "--password-file",
            scope = ScopeType.INHERIT,
            paramLabel = "FILE",
            description = "The user's password (default: the variable " + PASSWORD_VARIABLE + ").")
    private @Nullable Path passwordFile;

    @Mixin
    private TrustOptions trust = new TrustOptions();

    /** Refuses addresses of the form {@code user:password@host}, before another message can repeat them. */
    public static void requireNoLogin(String field, String addresses) {
        checkArgument(
                !addresses.contains("@"), field + ": an address cannot hold a login; use --user and --password-file");
    }

    /**
     * Reads the files and the environment.
     *
     * @throws IllegalArgumentException if a file is unusable, or a user has no password
     */
    public ServerLogin read() {
        return read(System.getenv());
    }

    ServerLogin read(Map<String, String> environment) {
        String name = user != null ? user : PlainText.trim(environment.getOrDefault(USER_VARIABLE, ""));
        checkArgument(name.isEmpty() || User.isName(name), "--user: this is not the name of a user");
        if (name.isEmpty() && passwordFile != null) {
            throw new IllegalArgumentException("--password-file needs a user; set --user or " + USER_VARIABLE);
        }
        String password = password(environment);
        if (password.isEmpty() && !name.isEmpty() && !name.equals(SessionUser.DEFAULT_NAME)) {
            throw new IllegalArgumentException("--user needs a password; set --password-file or " + PASSWORD_VARIABLE);
        }
        return new ServerLogin(
                name.isEmpty() ? SessionUser.DEFAULT_NAME : name,
                password,
                trust.read().trust());
    }

    private String password(Map<String, String> environment) {
        try {
            return passwordFile == null
                    ? PlainText.trim(environment.getOrDefault(PASSWORD_VARIABLE, ""))
                    : SecretText.readPassword(passwordFile);
        } catch (IOException unusable) {
            throw new IllegalArgumentException("--password-file: " + unusable.getMessage(), unusable);
        }
    }
}
