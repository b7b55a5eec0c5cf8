// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the command of the page with the packaged jars. */
class SqlitePageIT {

    @Test
    void theCommandPrintsTheOutputOfThePage(@TempDir Path temporary) throws Exception {
        MarkdownPage page = MarkdownPage.read("docs/one-log/sqlite.md");
        List<String> command =
                new ArrayList<>(List.of(page.codeBlocks("sh").get(0).strip().split(" ", -1)));
        command.set(0, Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(1, List.of("-Djava.io.tmpdir=" + temporary, "-XX:TieredStopAtLevel=1"));
        Path out = temporary.resolve("out");
        Path err = temporary.resolve("err");

        Process process = new ProcessBuilder(command)
                .directory(MarkdownPage.REPOSITORY.toFile())
                .redirectOutput(out.toFile())
                .redirectError(err.toFile())
                .start();
        try {
            assertTrue(process.waitFor(60, TimeUnit.SECONDS));
        } finally {
            process.destroyForcibly();
        }

        assertEquals(0, process.exitValue(), () -> MarkdownPage.contentOf(err));
        assertEquals(page.codeBlocks("text").get(0), MarkdownPage.contentOf(out));
    }
}
