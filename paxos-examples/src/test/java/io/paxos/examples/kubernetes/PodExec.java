// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kubernetes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Stands in for {@code kubectl exec}, which needs a real kubelet. While a container runs, a script in the operator's
 * directory enters its namespaces, with its user and its variables.
 */
final class PodExec {
    /** A shell function that passes {@code exec [-i] POD -- COMMAND} to that script, and all else to the program. */
    static final String KUBECTL = """
            kubectl() {
              if [ "$1" != exec ]; then command kubectl "$@"; return; fi
              if [ "$2" = -i ]; then shift 2; sh "exec-$@"; else shift; sh "exec-$@" </dev/null; fi
            }
            """;

    private final Path script;
    private boolean isOpen;

    PodExec(Path home, String pod) {
        this.script = home.resolve("exec-" + pod);
    }

    boolean isOpen() {
        return isOpen;
    }

    /** Does nothing until the process has its user. Before that, it still sees the machine's own files. */
    void openIfStarted(ProcessHandle program, String user, List<String> variables) throws IOException {
        String[] ids = user.split(":", -1);
        try {
            if (!Files.readString(Path.of("/proc/" + program.pid() + "/status")).contains("Uid:\t" + ids[0])) {
                return;
            }
        } catch (IOException ended) {
            return;
        }
        String quoted = variables.stream()
                .map(variable -> "'" + variable.replace("'", "'\\''") + "'")
                .collect(Collectors.joining(" "));
        Path draft = Files.writeString(
                script.resolveSibling(script.getFileName() + ".new"),
                "shift; exec nsenter --target " + program.pid() + " --mount --uts --net --pid --root --wd --setuid "
                        + ids[0] + " --setgid " + ids[1] + " env -i PATH=" + System.getProperty("java.home")
                        + "/bin:/usr/bin:/bin " + quoted + " \"$@\"\n");
        Files.move(draft, script, StandardCopyOption.ATOMIC_MOVE);
        isOpen = true;
    }

    void close() throws IOException {
        Files.deleteIfExists(script);
        isOpen = false;
    }
}
