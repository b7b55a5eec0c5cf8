// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.facade.node.DetailedStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The {@code log} commands cover the groups that were split from theirs. */
@Tag("slow")
@Timeout(120)
class LogCommandsAfterSplitTest {

    @TempDir
    Path home;

    private KvHosts hosts;

    private CommandRun log(String words) {
        return CommandRun.of(("log " + words + " --servers=127.0.0.1:" + hosts.sparePort(1)).split(" ", -1));
    }

    private String copy(String name, int group) {
        return "copy " + home.resolve(name) + " --hold=" + name + " --group=" + group;
    }

    /** Returns the values that a copy has, in its order. */
    private List<String> valuesIn(String file) {
        Path path = home.resolve(file);
        try (Stream<String> lines = Files.exists(path) ? Files.lines(path) : Stream.empty()) {
            return lines.filter(line -> line.contains(" SET "))
                    .map(line -> line.replaceFirst(".* \"(.*)\"$", "$1"))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void write(int group, String value) {
        assertEquals("+OK", hosts.ask(1, "SET " + hosts.tagOf(group) + " " + value));
    }

    private void split(int group) throws Exception {
        hosts.host(1).splitGroup(group, KvHosts.TIMEOUT);
    }

    private int holdsIn(int group) {
        return DetailedStatus.of(hosts.host(1).group(group).orElseThrow().node().status())
                .holds()
                .size();
    }

    @Test
    void runningAndStoppedCopiesGetTheWritesOfAllChildren() throws Exception {
        try (KvHosts started = new KvHosts(home, 1, "--groups=1", "--replicas=1", "--log-reads")) {
            hosts = started;
            hosts.embed(1, "--client-port=" + hosts.sparePort(1));
            hosts.awaitReady();
            write(1, "before");
            log(copy("stopped", 1)).assertSucceeded();
            Thread following = new Thread(() -> log(copy("running", 1) + " --follow"));
            following.start();
            try {
                KvCluster.await("the copy begins", () -> !valuesIn("running").isEmpty());
                split(1);
                write(2, "child");
                split(2);
                split(1);
                write(1, "parent");
                write(3, "grandchild");
                write(4, "sibling");
                KvCluster.await(
                        "the copies of the children",
                        () -> Stream.of(2, 3, 4)
                                        .noneMatch(group -> valuesIn("running.group-" + group)
                                                .isEmpty())
                                && valuesIn("running").size() == 2);
            } finally {
                following.interrupt();
                following.join();
            }
            assertTrue(log(copy("stopped", 1)).err().contains("stopped.group-3"));
            log(copy("stopped", 1)).assertSucceeded();
            for (String name : List.of("running", "stopped")) {
                assertEquals(List.of("before", "parent"), valuesIn(name));
                assertEquals(List.of("child"), valuesIn(name + ".group-2"));
                assertEquals(List.of("grandchild"), valuesIn(name + ".group-3"));
                assertEquals(List.of("sibling"), valuesIn(name + ".group-4"));
            }

            log(copy("part", 2) + " --from=end").assertSucceeded();
            write(3, "later");
            log(copy("part", 2)).assertSucceeded();
            assertEquals(List.of("later"), valuesIn("part.group-3"));
            assertFalse(Files.exists(home.resolve("part.group-4")));
            assertTrue(log("tail --group=2").err().contains("'log tail --group 3'"));
            assertEquals("", log("tail --group=2 --only-group").err());

            KvCluster.await("three holds", () -> holdsIn(3) == 3);
            log("release running --group=1").assertSucceeded();
            KvCluster.await("the release in the grandchild", () -> holdsIn(3) == 2);
        }
    }
}
