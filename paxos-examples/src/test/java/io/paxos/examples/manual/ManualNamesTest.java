// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.build.Repository;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Checks the names of methods and Spring properties in the prose of the guides, which no compiler sees. */
class ManualNamesTest {
    private static final String METHOD = "\\b([a-z]+[A-Z]\\w*)";

    /** Methods of Gradle, and variables that a page introduces in its prose. */
    private static final Set<String> FOREIGN =
            Set.of("mavenLocal", "mavenCentral", "oldCheck", "expiresAt", "openTelemetry");

    @Test
    void everyMethodIsInTheSourcesOrInASample() throws IOException {
        Set<String> known = new HashSet<>(FOREIGN);
        for (String module : Repository.MODULES) {
            for (Path source :
                    MarkdownPage.filesBelow(MarkdownPage.REPOSITORY.resolve(module + "/src/main"), ".java")) {
                known.addAll(MarkdownPage.findAll(METHOD, MarkdownPage.contentOf(source)));
            }
        }
        for (MarkdownPage page : MarkdownPage.guides()) {
            known.addAll(MarkdownPage.findAll(METHOD, String.join("", page.codeBlocks("java"))));
        }

        assertEquals(List.of(), unknownNames(METHOD, known));
    }

    @Test
    void everySpringPropertyExists() throws IOException {
        String metadata = MarkdownPage.contentOf(MarkdownPage.REPOSITORY.resolve(
                "paxos-transport-netty/src/main/resources/META-INF/spring-configuration-metadata.json"));
        Set<String> known = new HashSet<>(MarkdownPage.findAll("\"name\": \"(paxos[.a-z-]+)\"", metadata));
        known.add("paxos.client.commands"); // a meter

        assertEquals(List.of(), unknownNames("(?<![\\w.])(paxos\\.[.a-z-]+)", known));
    }

    private static List<String> unknownNames(String pattern, Set<String> known) throws IOException {
        List<String> unknown = new ArrayList<>();
        for (MarkdownPage page : MarkdownPage.guides()) {
            for (String span : page.codeSpans()) {
                MarkdownPage.findAll(pattern, span).stream()
                        .filter(name -> !known.contains(name))
                        .forEach(name -> unknown.add(page.file().getFileName() + ": " + name));
            }
        }
        return unknown;
    }
}
