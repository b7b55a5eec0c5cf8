// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.base.LibraryVersion;
import org.junit.jupiter.api.Test;

class ChangelogTest {

    @Test
    void theFirstSectionIsThatOfTheLibrarysVersion() {
        String changelog = MarkdownPage.read("docs/CHANGELOG.md").prose();

        assertEquals(
                LibraryVersion.TEXT.endsWith("-SNAPSHOT") ? "Next version" : LibraryVersion.TEXT,
                MarkdownPage.findAll("(?m)^## (.*)$", changelog).get(0));
    }
}
