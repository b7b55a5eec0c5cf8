// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.manual;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The service of {@code docs/one-log/spring-boot.md}, as its reader's project. */
public final class ShopProject {
    public static final String CLASS_PATH = SnippetCompiler.SPRING_CLASS_PATH;

    static final MarkdownPage PAGE = MarkdownPage.read("docs/one-log/spring-boot.md");

    private ShopProject() {}

    /** Returns the page's classes. */
    public static List<String> sources() {
        return PAGE.codeBlocks("java");
    }

    /** Writes the classes and the page's properties into the directory. */
    public static void compile(List<String> sources, Path directory) throws IOException {
        SnippetCompiler.compile(sources, CLASS_PATH, Files.createDirectories(directory));
        Files.writeString(
                directory.resolve("application.properties"),
                PAGE.codeBlocks("properties").get(0));
    }
}
