// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.paxos.Internals;
import io.paxos.PaxosNode;
import io.paxos.model.ClusterId;
import io.paxos.model.NodeId;
import io.paxos.transport.InProcessNetwork;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

final class PathCheckTest {
    private Path home;

    @BeforeEach
    void createLink(@TempDir Path temporary) throws IOException {
        home = temporary.toRealPath();
        Files.createDirectories(home.resolve("versions/7/bin"));
        if (!OS.WINDOWS.isCurrentOs()) {
            Files.createSymbolicLink(home.resolve("live"), Path.of("versions/7"));
        }
    }

    private static void format(Path directory) {
        Internals.format(directory, new ClusterId("paths"), new NodeId(1));
    }

    private static void assertRefused(Path path, String reason) {
        String message =
                assertThrows(IOException.class, () -> PathCheck.resolve(path)).getMessage();
        assertTrue(message.contains(reason), message);
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows itself refuses many of these names")
    void mistakesOfScriptsAreRefused() {
        assertRefused(Path.of(""), "the path is empty");
        assertRefused(home.getRoot(), "is the root directory");
        for (String text : List.of(
                "~/x",
                "~kv/x",
                "$HOME/x",
                "a/n$i",
                "n${ID}",
                "b-$(date)",
                "`pwd`",
                "%DATA%/x",
                "{{ d }}",
                "'x'",
                "n*")) {
            assertRefused(Path.of(text), "shell syntax that no shell has expanded");
        }
        for (String text : "n1 # disk,n1 #a/b,#n1,n1;,n1 && x,n1 &,n1 | x,<dir>,a\\ b,n1 --join,n1 PORT=1,n%i,=/n1"
                .split(",", -1)) {
            assertRefused(Path.of(text), "a comment or other shell syntax");
        }
        assertRefused(Path.of("n{1,2}"), "a comment or other shell syntax");
        for (String text : List.of(" ", "x ", " /x", "x\r", "a\n/b")) {
            assertRefused(Path.of(text), "a stray space or a control character");
        }
        assertRefused(Path.of("@directory.txt"), "an argument file that was not read");
        for (String text : List.of("file:/data", "file:data", "classpath:data", "s3://bucket")) {
            assertRefused(Path.of(text), "the scheme of a URL");
        }
    }

    @Test
    void unusualNamesAndExistingOnesAreAccepted() throws IOException {
        Files.createDirectory(home.resolve("$HOME"));
        for (String name : List.of(
                "R & D",
                "a - b",
                "id=1",
                "a%20b",
                "my data",
                "kv#2",
                "o'brien",
                "x~",
                "~x",
                "@x",
                "50%",
                "C$",
                "A$Inner",
                "$HOME/n1")) {
            assertEquals(home.resolve(name), PathCheck.resolve(home.resolve(name)));
        }
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "a symbolic link needs a privilege on Windows")
    void dotsAfterALinkLeadToTheParentOfItsTarget() throws IOException {
        assertEquals(home.resolve("versions/x"), PathCheck.resolve(home.resolve("live/../x")));
        assertEquals(home.resolve("versions/x"), PathCheck.resolve(home.resolve("live/bin/./../../x")));
        assertEquals(home.resolve("live/x"), PathCheck.resolve(home.resolve("live/bin/../x")));
        assertEquals(home.resolve("x"), PathCheck.resolve(home.resolve("absent/../x")));
        format(home.resolve("live/../x"));
        assertTrue(Files.exists(home.resolve("versions/x/identity")));
        assertFalse(Files.exists(home.resolve("x")));
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "a symbolic link needs a privilege on Windows")
    void nodeThatAnEarlierReleaseFormattedElsewhereIsNotAbandoned() {
        format(home.resolve("x"));
        assertRefused(home.resolve("live/../x"), "earlier releases used " + home.resolve("x"));
        assertThrows(UncheckedIOException.class, () -> format(home.resolve("live/../x")));
        assertFalse(Files.exists(home.resolve("versions/x")));
        format(home.resolve("versions/x"));
        assertRefused(home.resolve("live/../x"), "to " + home.resolve("versions/x"));
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "a symbolic link needs a privilege on Windows")
    void formattingIsLoggedWithTheRealPath() {
        Logger logger = (Logger) LoggerFactory.getLogger(PaxosNode.class);
        ListAppender<ILoggingEvent> events = new ListAppender<>();
        Level level = logger.getLevel();
        events.start();
        logger.addAppender(events);
        logger.setLevel(Level.INFO);
        try {
            PaxosNode.builder()
                    .cluster("paths")
                    .node("n1")
                    .voters("n1")
                    .directory(home.resolve("live/../x"))
                    .formatIfEmpty(true)
                    .transport(new InProcessNetwork().transport(new NodeId(1)))
                    .stateMachine(entry -> entry.command())
                    .start()
                    .close();
        } finally {
            logger.setLevel(level);
            logger.detachAppender(events);
        }
        List<String> lines =
                events.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
        assertTrue(
                lines.contains("n1: formatted " + home.resolve("versions/x") + " for cluster paths"), lines::toString);
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "a symbolic link needs a privilege on Windows")
    void brokenLinkIsNotSkipped() throws IOException {
        Files.createSymbolicLink(home.resolve("broken"), Path.of("absent/7"));
        assertThrows(UncheckedIOException.class, () -> format(home.resolve("broken/../x")));
        assertFalse(Files.exists(home.resolve("x")));
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows has no POSIX permissions")
    void onlyTheOwnerReadsANewDirectoryUntilAnOperatorGrantsMore() throws IOException {
        Path directory = home.resolve("n1");
        format(directory);
        assertEquals("rwx------", modeOf(directory));
        assertEquals("rw-------", modeOf(directory.resolve("identity")));
        assertEquals("rw-------", modeOf(directory.resolve("lock")));
        // The default mode has every read permission that the umask allows.
        String granted = modeOf(Files.createFile(home.resolve("default")));
        Files.setPosixFilePermissions(directory.resolve("identity"), PosixFilePermissions.fromString(granted));
        new FileStorage(directory).create("later").close();
        assertEquals(granted, modeOf(directory.resolve("later")));
    }

    private static String modeOf(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }
}
