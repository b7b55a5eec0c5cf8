// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the Java code of {@code docs/one-log/json.md}. */
@Tag("slow")
class JsonPageTest {

    @Test
    void theSampleWritesTheBytesInItsComment(@TempDir Path project) throws Exception {
        List<String> blocks = MarkdownPage.read("docs/one-log/json.md").codeBlocks("java");
        SnippetCompiler.compile(List.of("""
                import io.paxos.typed.*;
                import java.math.*;
                import java.time.*;
                import java.util.*;

                public final class Sample {
                    %s
                    public static String run() {
                        %s
                        return Codec.STRING.decode(bytes);
                    }
                }
                """.formatted(blocks.get(0), blocks.get(1))), ShopProject.CLASS_PATH, project);

        try (var loader = SnippetCompiler.loaderOf(project)) {
            assertEquals(
                    blocks.get(1).substring(blocks.get(1).indexOf("// ") + 3).strip(),
                    loader.loadClass("Sample").getMethod("run").invoke(null));
        }
    }
}
