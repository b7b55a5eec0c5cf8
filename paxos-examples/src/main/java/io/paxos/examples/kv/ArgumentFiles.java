// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.internal.storage.IoFailures;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Replaces each argument {@code @FILE} of one command line by the words in that file.
 *
 * <p>If there is no such file, the argument stays as it is, because a value such as a lock's name may begin with
 * {@code @}. The argument {@code @@x} always means {@code @x}.
 *
 * <p>Spaces, comments, quotes and a backslash at the end of a line work as in the shell, but nothing is expanded.
 * Inside quotes, a backslash escapes a quote or another backslash.
 */
final class ArgumentFiles {
    /** The paragraph for {@code --help}. */
    static final String HELP = "@FILE reads further arguments from a file. Write @@ for a value that begins with @.";

    /** Maximum size of all files together. */
    private static final int BYTES_MAX = 1 << 20;

    /** Maximum length of a chain of files that name each other. */
    private static final int DEPTH_MAX = 16;

    private final List<String> words = new ArrayList<>();
    private final Set<String> notes = new LinkedHashSet<>();

    /** The files of options that the current argument of the command line has included. */
    private final Set<String> included = new HashSet<>();

    private int bytesLeft = BYTES_MAX;

    /**
     * Returns the arguments with all files expanded.
     *
     * @throws IllegalArgumentException with a message that names the file
     */
    List<String> expand(List<String> arguments) {
        for (String argument : arguments) {
            included.clear();
            add(argument, 0);
        }
        return List.copyOf(words);
    }

    /** Returns the arguments that were expanded so far. */
    List<String> words() {
        return List.copyOf(words);
    }

    /** Returns a suffix for error messages that names the files, or an empty string. */
    String describeSources() {
        return notes.isEmpty() ? "" : " (" + String.join("; ", notes) + ")";
    }

    private void add(String argument, int depth) {
        if (!argument.startsWith("@") || argument.equals("@")) {
            words.add(argument);
            return;
        }
        String name = argument.substring(1);
        if (name.startsWith("@")) {
            words.add(name);
        } else if (included.contains(name)) {
            return; // two files share this one, and most options may occur only once
        } else if (isFile(name)) {
            List<String> content = read(name, depth);
            requireUnambiguous(name, content);
            int start = words.size();
            content.forEach(word -> add(word, depth + 1));
            if (words.size() > start && words.get(start).startsWith("--")) {
                included.add(name);
            }
            notes.add("with arguments from " + name);
        } else {
            notes.add("there is no argument file " + name);
            words.add(argument);
        }
    }

    /** Accepts pipes too. */
    private static boolean isFile(String name) {
        return exists(name) && !Files.isDirectory(Path.of(name));
    }

    private static boolean exists(String name) {
        try {
            return Files.exists(Path.of(name));
        } catch (InvalidPathException noPath) { // such as @C:\options on Windows
            return false;
        }
    }

    private List<String> read(String name, int depth) {
        if (depth == DEPTH_MAX) {
            throw refusal(name, "it includes itself, or is nested in " + DEPTH_MAX + " other files");
        }
        try (InputStream in = Files.newInputStream(Path.of(name))) {
            byte[] content = in.readNBytes(bytesLeft + 1);
            bytesLeft -= content.length;
            checkArgument(bytesLeft >= 0, "the arguments exceed " + BYTES_MAX + " bytes");
            List<String> fileWords = ArgumentText.wordsOf(content);
            FormerDataOption.requireSameNode(content, fileWords);
            return fileWords;
        } catch (IOException failed) {
            throw refusal(name, "it cannot be read: " + IoFailures.describe(failed));
        } catch (IllegalArgumentException malformed) {
            throw refusal(name, String.valueOf(malformed.getMessage()));
        }
    }

    /** Refuses an argument that could also name a file, a lock or a lock's owner. */
    private void requireUnambiguous(String name, List<String> content) {
        boolean mayBeLockName = !words.isEmpty()
                && words.get(0).equals("lock")
                && !words.contains("serve")
                && !words.get(words.size() - 1).equals("--servers")
                && content.stream().noneMatch(word -> word.startsWith("--") || word.startsWith("@"));
        if (mayBeLockName || exists("@" + name)) {
            throw refusal(name, "@" + name + " could also be a name; write @@" + name + " for the name");
        }
    }

    private static IllegalArgumentException refusal(String name, String reason) {
        return new IllegalArgumentException("argument file " + name + ": " + reason);
    }
}
