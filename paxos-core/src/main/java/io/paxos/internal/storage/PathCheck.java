// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.storage;

import io.paxos.internal.base.PlainText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Checks and resolves every path that a user gives. Internal: applications must not depend on this class.
 *
 * <p>A node formats a missing directory, so a mistaken path can start an empty cluster. The check refuses new names
 * that look like a mistake in a script. It accepts any name that exists, so that existing data stays usable.
 */
public final class PathCheck {

    /** The file that every formatted directory of a node has. */
    static final String IDENTITY_FILE = "identity";

    /** Variables, commands, templates, wildcards and quotes. A Java class name such as {@code Outer$Inner} passes. */
    private static final Pattern SHELL_SYNTAX = Pattern.compile(
            "\\$[{(]|(?<!\\p{Alnum})\\$\\w" + "|\\$(?![A-Z][a-z])[A-Za-z_]|%[A-Za-z_]\\w*%|\\{\\{|[`*\"]|^['\\p{Pi}]");

    /**
     * The remainder of a shell's line: a comment, an operator, an escape, an option or another assignment. Also a list
     * in braces, a placeholder in angle brackets, and a specifier of systemd.
     */
    private static final Pattern LINE_SYNTAX = Pattern.compile(
            "\\h[#;]|;$|&&|\\h&$|[|<>\\\\]|\\h--\\p{Alpha}" + "|\\h[A-Z_]+=|\\{[^}]*,[^}]*}|%\\p{Alpha}(?!\\p{Alnum})");

    /** Such as the beginning of {@code file:/data}, {@code file:data} or {@code s3://bucket}, but no drive letter. */
    private static final Pattern URL_SCHEME = Pattern.compile("(?i)(file|classpath):|[a-z][a-z0-9+.-]+:$");

    /** A space at either end, or a character such as the carriage return of a script that was saved on Windows. */
    private static final Pattern INVISIBLE_CHARACTER = Pattern.compile("^\\h|\\h$|[\\p{Cc}\\x{feff}]");

    /** The header or a line of a PEM block. No message may repeat such a path, because it can be a private key. */
    private static final Pattern PEM_TEXT = Pattern.compile("-----BEGIN|[A-Za-z0-9+/]{60}\\R.");

    private PathCheck() {}

    /**
     * Checks a path, and returns the result of {@link #locate}.
     *
     * @throws IOException if the path has a {@linkplain #problemOf problem}, or the working directory is unusable
     */
    public static Path resolve(Path path) throws IOException {
        String problem = problemOf(path);
        if (problem != null) {
            throw new IOException(problem);
        }
        return locate(WorkingDirectory.resolve(path));
    }

    /** Returns why the path is refused and what to do, or null if it is accepted. */
    public static @Nullable String problemOf(Path path) {
        if (path.toString().isEmpty()) {
            return "the path is empty; if it comes from a variable, set the variable."
                    + " Write . for the current directory";
        }
        if (path.equals(path.getRoot()) && !Files.exists(path.resolve(IDENTITY_FILE))) {
            return "the path " + path + " is the root directory; if it comes from a variable, set the variable";
        }
        if (PEM_TEXT.matcher(path.toString()).find() && !Files.exists(path)) {
            return "expected the name of a file, but got its content";
        }
        for (Path part = path;
                part != null && !Files.exists(part, LinkOption.NOFOLLOW_LINKS);
                part = part.getParent()) {
            String mistake = mistakeIn(Objects.toString(part.getFileName(), ""), part.getParent() == null);
            if (mistake != null) {
                return "the path '" + PlainText.oneLine(path.toString()) + "' contains " + mistake
                        + "; write the real path. If the name is intended, create it first";
            }
        }
        return ambiguityOf(path);
    }

    private static @Nullable String mistakeIn(String name, boolean isFirst) {
        if (SHELL_SYNTAX.matcher(name).find() || (isFirst && name.startsWith("~"))) {
            return "shell syntax that no shell has expanded";
        }
        if (LINE_SYNTAX.matcher(name).find() || (isFirst && (name.startsWith("#") || name.startsWith("=")))) {
            return "a comment or other shell syntax that no shell has read";
        }
        if (isFirst && URL_SCHEME.matcher(name).lookingAt()) {
            return "the scheme of a URL";
        }
        if (isFirst && name.startsWith("@")) {
            return "the name of an argument file that was not read";
        }
        return INVISIBLE_CHARACTER.matcher(name).find() ? "a stray space or a control character" : null;
    }

    /** Earlier releases removed {@code link/..} as text. A node that they formatted must not lose its directory. */
    private static @Nullable String ambiguityOf(Path path) {
        Path located = locate(path);
        Path textual = path.toAbsolutePath().normalize();
        if (!Files.exists(textual.resolve(IDENTITY_FILE)) || isSameFile(located, textual)) {
            return null;
        }
        return "the path " + path + " leads through a symbolic link to " + located + ", but earlier releases used "
                + textual + ", which holds a node's data; write the one that you mean without '..'";
    }

    private static boolean isSameFile(Path first, Path second) {
        try {
            return Files.isSameFile(first, second);
        } catch (IOException missing) {
            return false;
        }
    }

    /**
     * Returns the absolute path without {@code .} and {@code ..}. As in the operating system, {@code link/..} is the
     * parent of the link's target. All other symbolic links stay in the path.
     */
    public static Path locate(Path path) {
        Path absolute = path.toAbsolutePath();
        if (absolute.normalize().equals(absolute)) {
            return absolute;
        }
        Path located = Objects.requireNonNull(absolute.getRoot());
        for (Path name : absolute) {
            if (name.toString().equals("..")) {
                try {
                    Path child = Files.isSymbolicLink(located) ? located.toRealPath() : located;
                    located = Objects.requireNonNullElse(child.getParent(), child);
                } catch (IOException brokenLink) {
                    return absolute; // every use of it fails, and names the cause
                }
            } else if (!name.toString().equals(".")) {
                located = located.resolve(name);
            }
        }
        return located;
    }
}
