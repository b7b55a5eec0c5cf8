// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.cli;

import static io.paxos.internal.base.Checks.checkIo;

import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Builds the command line that starts this program in another process, with {@code -jar} or a class path. */
public final class ThisProgram {

    /** A name instead of a class literal, because the main class depends on all commands. */
    private static final String MAIN_CLASS = "io.paxos.examples.kv.Main";

    private ThisProgram() {}

    /**
     * Returns a modifiable command line, to which the caller adds the program's arguments.
     *
     * @param jvmOptions options for the new JVM
     * @throws IOException if the program's code cannot be found or read
     */
    public static List<String> command(List<String> jvmOptions) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(jvmOptions);
        String classPath = System.getProperty("java.class.path", "");
        Path code = codeSource();
        checkIo(Files.isReadable(code), "cannot read " + code + ", from which this program was started");
        boolean isJar = !classPath.contains(File.pathSeparator) && Files.isRegularFile(code);
        command.addAll(isJar ? List.of("-jar", code.toString()) : List.of("-cp", classPath, MAIN_CLASS));
        return command;
    }

    private static Path codeSource() throws IOException {
        try {
            return Path.of(ThisProgram.class
                    .getProtectionDomain()
                    .getCodeSource()
                    .getLocation()
                    .toURI());
        } catch (URISyntaxException e) {
            throw new IOException("cannot find the location of this program: " + e);
        }
    }
}
