// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.hostlog;

import io.paxos.internal.storage.Storage;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The name of a complete file of the host log. Only the file with the highest number counts. */
record LogFileName(long number, long salt) {
    private static final Pattern NAME = Pattern.compile("log-([0-7][0-9a-f]{15})-([0-9a-f]{16})");

    /** Returns the files of the directory, oldest first. */
    static List<LogFileName> allIn(Storage directory) throws IOException {
        return directory.list().stream()
                .map(NAME::matcher)
                .filter(Matcher::matches)
                .map(name -> new LogFileName(
                        HexFormat.fromHexDigitsToLong(name.group(1)), HexFormat.fromHexDigitsToLong(name.group(2))))
                .toList();
    }

    static @Nullable LogFileName newestIn(Storage directory) throws IOException {
        List<LogFileName> all = allIn(directory);
        return all.isEmpty() ? null : all.get(all.size() - 1);
    }

    @Override
    public String toString() {
        return "log-" + HexFormat.of().toHexDigits(number) + "-"
                + HexFormat.of().toHexDigits(salt);
    }
}
