// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.login;

import static io.paxos.examples.cli.BadFlagException.checkFlag;
import static io.paxos.examples.cli.BadFlagException.readFlags;
import static io.paxos.internal.base.Checks.checkIo;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.paxos.examples.cli.BadFlagException;
import io.paxos.examples.cli.HelpOption;
import io.paxos.examples.cli.Subcommand;
import io.paxos.internal.base.PlainText;
import io.paxos.internal.storage.PortableFiles;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code user} command writes the lines of a users file. */
@Command(
        name = "user",
        description = "Creates users for 'server --users'.",
        footer = {
            "",
            "Example:",
            "  paxos-kv user add billing --right write --users users.txt --new-password-file billing.password"
        })
public final class UserCommand extends Subcommand {

    /** The hash is fast, so only a long password resists guessing. */
    private static final int PASSWORD_CHARS_MIN = 24;

    private static final int RANDOM_BYTES = 20;

    @Command(
            name = "add",
            description = "Adds a user with a new password to a users file. To change or remove a user, edit the file.")
    int add(
            @Parameters(paramLabel = "NAME", description = "The user's name.") String name,
            @Option(names = "--right", required = true, paramLabel = "RIGHT") String right,
            @Option(names = "--users", paramLabel = "FILE") @Nullable Path file,
            @Option(names = "--password-file", paramLabel = "FILE") @Nullable Path passwordFile,
            @Option(names = "--new-password-file", paramLabel = "FILE") @Nullable Path newPasswordFile,
            @Mixin HelpOption addHelp)
            throws IOException {
        if (passwordFile != null && newPasswordFile != null) {
            throw new BadFlagException("--password-file and --new-password-file exclude each other");
        }
        if (file != null
                && newPasswordFile != null
                && file.toAbsolutePath()
                        .normalize()
                        .equals(newPasswordFile.toAbsolutePath().normalize())) {
            throw new BadFlagException("--users and --new-password-file must be different files");
        }
        String password = passwordFile == null ? newPassword() : SecretText.readPassword(passwordFile);
        checkFlag(
                password.length() >= PASSWORD_CHARS_MIN,
                "--password-file: the password needs at least " + PASSWORD_CHARS_MIN + " characters");
        User user = readFlags(
                () -> new User(name, UserRight.parse(right), List.of(PasswordHash.of(password.getBytes(UTF_8)))));
        register(user, passwordFile == null ? password : null, newPasswordFile, file, out());
        return 0;
    }

    /** @param newPassword null if the operator has the password already */
    private static void register(
            User user,
            @Nullable String newPassword,
            @Nullable Path newPasswordFile,
            @Nullable Path file,
            PrintWriter out)
            throws IOException {
        byte[] addition = file == null ? new byte[0] : additionOf(user, file);
        // The password is stored first, because a user without a known password is useless.
        if (newPassword != null && newPasswordFile != null) {
            // No line end, because some programs would take it as a part of the password.
            SecretText.create(newPasswordFile, newPassword, "choose another file, or use it with --password-file");
        } else if (newPassword != null) {
            print(newPassword, out);
        }
        try {
            if (file == null) {
                print(user.format(), out);
            } else {
                append(addition, file);
            }
        } catch (IOException failed) {
            if (newPasswordFile != null) {
                PortableFiles.deleteIfExists(newPasswordFile);
            }
            throw failed;
        }
    }

    private static void print(String line, PrintWriter out) throws IOException {
        out.println(line);
        // System.out hides its failures from the writer around it.
        checkIo(
                !out.checkError() && !System.out.checkError(),
                "cannot write to standard output; the user was not added");
    }

    /** Hex digits need no quoting in a URL, a shell or a configuration file. */
    private static String newPassword() {
        byte[] random = new byte[RANDOM_BYTES];
        new SecureRandom().nextBytes(random);
        return HexFormat.of().formatHex(random);
    }

    /** Checks the file, and returns the user's line with the file's line ends. */
    private static byte[] additionOf(User user, Path file) throws IOException {
        byte[] content = Files.exists(file) ? SecretText.read(file) : new byte[0];
        try {
            if (UserList.parse(content).byName().containsKey(user.name())) {
                throw new IOException(
                        file + ": has this user already; for a second password, omit --users, and append the"
                                + " hash to its line");
            }
        } catch (IllegalArgumentException invalid) {
            throw new IOException(file + ": " + invalid.getMessage(), invalid);
        }
        String text = PlainText.decode(content);
        String lineEnd = text.contains("\r\n") ? "\r\n" : "\n";
        String line = (text.isEmpty() || text.endsWith("\n") ? "" : lineEnd) + user.format() + lineEnd;
        return line.getBytes(UTF_8);
    }

    /** Keeps the file's owner and permissions. */
    private static void append(byte[] addition, Path file) throws IOException {
        try {
            if (Files.notExists(file)) {
                Files.createFile(file, SecretText.ownerOnly(file));
            }
            Files.write(file, addition, StandardOpenOption.APPEND);
        } catch (IOException failed) {
            throw SecretText.cannotWrite(file, failed);
        }
    }
}
