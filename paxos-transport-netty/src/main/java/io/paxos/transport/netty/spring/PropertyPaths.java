// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.spring;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.internal.base.log.Loggers;
import io.paxos.transport.netty.internal.connect.FailureText;
import java.io.FileNotFoundException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.springframework.util.ResourceUtils;

/** Reads paths in Spring's notation. Spring's own conversion would search the class path for any relative path. */
final class PropertyPaths {
    private static final Logger LOG = Loggers.of(PropertyPaths.class);

    private PropertyPaths() {}

    /** @throws IllegalArgumentException if the text names no file of the file system */
    static Path parse(String text) {
        if (!text.startsWith(ResourceUtils.FILE_URL_PREFIX) && !text.startsWith(ResourceUtils.CLASSPATH_URL_PREFIX)) {
            return literal(text).orElseThrow(() -> new IllegalArgumentException("this system allows no such path"));
        }
        try {
            return ResourceUtils.getFile(text).toPath();
        } catch (FileNotFoundException noFile) {
            throw new IllegalArgumentException("'" + FailureText.printable(text)
                    + "' is missing, or lies inside a jar; name a file, or use an SSL" + " bundle");
        }
    }

    /** Like {@link #parse}, for the data. Version 0.5.0 took {@code file:} for the name of a directory. */
    static Path parseDirectory(String text) {
        checkArgument(
                !text.startsWith(ResourceUtils.CLASSPATH_URL_PREFIX), "the class path cannot hold data; name a volume");
        Path meant = parse(text);
        Path literal = literal(text).orElse(meant);
        if (literal.equals(meant) || !Files.exists(literal.resolve("identity"))) {
            return meant;
        }
        LOG.warn(
                "paxos.directory: the data is in {}, where an earlier version has put it. Stop the node, and move that"
                        + " directory to {}",
                literal.toAbsolutePath(),
                meant);
        return literal;
    }

    /** The exception's message would repeat the text, which can be a private key. */
    private static Optional<Path> literal(String text) {
        try {
            return Optional.of(Path.of(text));
        } catch (InvalidPathException invalid) {
            return Optional.empty();
        }
    }
}
