// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.login;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.paxos.examples.cli.HelpOption;
import io.paxos.transport.netty.connect.FailureText;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code user} command writes the lines of a users file. */
@Command(
        name = "user",
        description = "Creates users for 'server --users'.",
        footer = {"", "Example:", "  paxos-kv user add billing --right write --users users.txt > billing.password"})
public final class UserCommand implements Runnable {

    /** The hash is fast, so only a long password resists guessing. */
    private static final int PASSWORD_CHARS_MIN = 24;

    private static final int RANDOM_BYTES = 20;

    @Mixin
    HelpOption help = new HelpOption();

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "a command is missing: add");
    }

    @Command(
            name = "add",
            description = "Adds a user to a users file, and prints its new password once. To change or remove a user,"
                    + " edit the file.")
    int add(
            @Parameters(paramLabel = "NAME", description = "The user's name.") String name,
            @Option(names = "--right", required = true, paramLabel = "RIGHT", description = "read, write or admin.")
                    String right,
            @Option(
                            names = "--users",
                            paramLabel = "FILE",
                            description = "The users file; created if it is absent (default: print the line after the"
                                    + " password).")
                    @Nullable
                    Path file,
            @Option(
                            names = "--password-file",
                            paramLabel = "FILE",
                            description = "Use the random password in this file, of at least 24 characters.")
                    @Nullable
                    Path passwordFile,
            @Mixin HelpOption addHelp)
            throws IOException {
        CommandLine command = Objects.requireNonNull(spec.subcommands().get("add"));
        String password = passwordFile == null ? newPassword() : SecretText.readPassword(passwordFile);
        if (password.length() < PASSWORD_CHARS_MIN) {
            throw new ParameterException(
                    command, "--password-file: the password needs at least " + PASSWORD_CHARS_MIN + " characters");
        }
        User user;
        try {
            user = new User(name, User.parseRight(right), List.of(PasswordHash.of(password.getBytes(UTF_8))));
        } catch (IllegalArgumentException invalid) {
            throw new ParameterException(command, String.valueOf(invalid.getMessage()));
        }
        if (file != null) {
            append(user, file);
        }
        PrintWriter out = command.getOut();
        if (passwordFile == null) {
            out.println(password);
        }
        if (file == null) {
            out.println(user.format());
        }
        out.flush();
        return 0;
    }

    /** Hex digits need no quoting in a URL, a shell or a configuration file. */
    private static String newPassword() {
        byte[] random = new byte[RANDOM_BYTES];
        new SecureRandom().nextBytes(random);
        return HexFormat.of().formatHex(random);
    }

    /** Keeps the file's encoding, line ends, owner and permissions. */
    private static void append(User user, Path file) throws IOException {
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
        String text = SecretText.decode(content);
        String lineEnd = text.contains("\r\n") ? "\r\n" : "\n";
        String line = (text.isEmpty() || text.endsWith("\n") ? "" : lineEnd) + user.format() + lineEnd;
        try {
            if (Files.notExists(file)
                    && file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
                Files.createFile(
                        file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            }
            Files.writeString(
                    file, line, SecretText.charsetOf(content), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException failed) {
            throw new IOException("cannot write " + file + ": " + FailureText.of(failed), failed);
        }
    }
}
