// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.table;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.examples.cli.Subcommand;
import io.paxos.internal.json.JsonSlice;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code table diff}: prints the import lines that undo the changes between two exports. */
@Command(
        name = "diff",
        description = {
            "Prints the lines for 'table import' that undo the changes between two exports of a table.",
            "Each line has a condition, so the import skips a row that was changed again later."
        })
final class DiffCommand extends Subcommand implements Callable<Integer> {
    @Parameters(index = "0", paramLabel = "BEFORE", description = "The export of the state before the changes.")
    private Path before = Path.of("");

    @Parameters(index = "1", paramLabel = "AFTER", description = "The export of the state after the changes.")
    private Path after = Path.of("");

    @Override
    public Integer call() throws IOException {
        Map<String, String> earlier = new LinkedHashMap<>();
        forEachRow(before, earlier::put);
        List<String> changed = new ArrayList<>();
        List<String> inserted = new ArrayList<>();
        forEachRow(after, (key, content) -> {
            String former = earlier.remove(key);
            if (former == null) {
                inserted.add(lineOf(key, RowLines.ABSENT, content));
            } else if (!former.equals(content)) {
                changed.add(lineOf(key, former, content));
            }
        });
        List<String> deleted = new ArrayList<>();
        earlier.forEach((key, former) -> deleted.add(lineOf(key, former, RowLines.ABSENT)));
        RowOutput.print(Stream.of(inserted, changed, deleted).flatMap(List::stream).toList());
        String summary = "between the exports, %,d rows were changed, %,d inserted and %,d deleted%n";
        err().printf(Locale.ROOT, summary, changed.size(), inserted.size(), deleted.size());
        return CommandLine.ExitCode.OK;
    }

    private static String lineOf(String key, String content, String expected) {
        return "{\"key\":" + key + "," + content + ",\"if\":{" + expected + "}}";
    }

    /** Passes the key of each line, and its other fields. */
    private static void forEachRow(Path file, BiConsumer<String, String> action) throws IOException {
        try (InputStream in = InputLines.open(file)) {
            var lines = new InputLines(in);
            try {
                for (String line = lines.next(); line != null; line = lines.next()) {
                    split(JsonTexts.parse(line), action);
                }
            } catch (IllegalArgumentException bad) {
                throw new IOException(file + ", line " + lines.number() + ": " + bad.getMessage(), bad);
            }
        }
    }

    private static void split(JsonSlice line, BiConsumer<String, String> action) {
        Map<String, JsonSlice> fields = line.isObject() ? line.distinctMembers() : Map.of();
        if (fields.containsKey("keyType")) {
            return;
        }
        checkArgument(
                fields.containsKey("key") && fields.size() > 1 && !fields.containsKey("if"),
                "expected a line of 'table export'");
        var key = new StringBuilder();
        var content = new StringBuilder();
        fields.forEach((name, value) -> {
            if (name.equals("key")) {
                JsonTexts.append(key, value, 0);
            } else {
                JsonTexts.appendName(content.append(content.isEmpty() ? "" : ","), name);
                JsonTexts.append(content, value, 0);
            }
        });
        action.accept(key.toString(), content.toString());
    }
}
