// SPDX-License-Identifier: Apache-2.0
package io.paxos.build;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The places in the source tree, for the tests of any module. */
public final class Repository {
    public static final Path ROOT = Stream.iterate(Path.of("").toAbsolutePath(), Path::getParent)
            .filter(directory -> Files.isDirectory(directory.resolve("paxos-core")))
            .findFirst()
            .orElseThrow();

    public static final Path CORE = ROOT.resolve("paxos-core");
    public static final Path SIMULATION = CORE.resolve("simulation");

    /** The directories of all modules, below the root. */
    public static final List<String> MODULES =
            List.of("paxos-core", "paxos-core/simulation", "paxos-transport-netty", "paxos-examples");

    private Repository() {}
}
