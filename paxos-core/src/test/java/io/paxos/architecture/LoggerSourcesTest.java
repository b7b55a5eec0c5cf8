// SPDX-License-Identifier: Apache-2.0
package io.paxos.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** A logger that comes directly from slf4j would let users' text begin a line in the log. */
class LoggerSourcesTest {
    @Test
    void everyLoggerComesFromLoggers() throws IOException {
        List<String> creators = SourceSites.find(Pattern.compile("\\bgetLogger\\(")).stream()
                .map(SourceSites.Site::method)
                .distinct()
                .toList();

        assertEquals(List.of("Loggers.of"), creators);
    }
}
