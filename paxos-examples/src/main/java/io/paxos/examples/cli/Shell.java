// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.cli;

import java.io.File;
import java.util.List;
import java.util.stream.Collectors;

/** Writes the commands that the program suggests in the syntax of the user's shell. */
public enum Shell {
    POSIX,

    /** The Command Prompt. PowerShell understands the same commands, unless the program's path is quoted. */
    WINDOWS;

    public static Shell ofThisPlatform() {
        return File.separatorChar == '\\' ? WINDOWS : POSIX;
    }

    /** Returns the command that ends a process at once. */
    public String kill(long pid) {
        return (this == WINDOWS ? "taskkill /F /PID " : "kill -9 ") + pid;
    }

    /** Returns the command that keeps only the lines with the word. */
    public String filter(String word) {
        return (this == WINDOWS ? "findstr " : "grep ") + word;
    }

    /** Returns a line with a command and its effect. The Command Prompt has no comment at the end of a line. */
    public String explain(String command, int columns, String effect) {
        return this == WINDOWS
                ? command + System.lineSeparator() + "      (" + effect + ")"
                : command + " ".repeat(Math.max(0, columns - command.length())) + " # " + effect;
    }

    /** Returns the line that starts a program with the given arguments. */
    public String join(List<String> command) {
        return command.stream()
                .map(this == WINDOWS ? Shell::quoteForWindows : Shell::quoteForPosix)
                .collect(Collectors.joining(" "));
    }

    /** Returns the sentence that precedes the result of {@link #join}. */
    public String introduceRestart(String line) {
        return this == WINDOWS && line.startsWith("\"")
                ? "Start it again with (in PowerShell, put & and a space first):"
                : "Start it again with:";
    }

    private static String quoteForPosix(String word) {
        return word.matches("[A-Za-z0-9_./:=,@%+-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
    }

    /** A comma needs quotes in PowerShell. A program reads backslashes as escapes only before a quote. */
    private static String quoteForWindows(String word) {
        return word.matches("[A-Za-z0-9_./:\\\\+-]+")
                ? word
                : '"' + word.replaceAll("(\\\\+)(?=\"|$)", "$1$1").replace("\"", "\\\"") + '"';
    }
}
