// SPDX-License-Identifier: Apache-2.0
package io.paxos.build;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Reads and prints bytes as text, with two hexadecimal digits per byte. Whitespace between bytes is ignored,
 * {@code 00*3900} repeats a byte, and {@code #} starts a comment.
 */
public final class GoldenFile {

    private GoldenFile() {}

    /** Reads the resource {@code /golden/folder/name}. */
    public static byte[] read(String folder, String name) throws IOException {
        try (InputStream in = GoldenFile.class.getResourceAsStream("/golden/" + folder + "/" + name)) {
            if (in == null) {
                throw new IOException("no golden file " + name);
            }
            return parse(new String(in.readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    /** Returns the sorted names of the golden files in a folder. */
    public static List<String> names(String folder) throws IOException, URISyntaxException {
        URL location = GoldenFile.class.getResource("/golden/" + folder);
        if (location == null) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(Path.of(location.toURI()))) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    private static byte[] parse(String text) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (String line : text.lines().toList()) {
            String content = line.contains("#") ? line.substring(0, line.indexOf('#')) : line;
            for (String word : content.strip().split("\\s+", -1)) {
                int star = word.indexOf('*');
                String digits = star < 0 ? word : word.substring(0, star);
                int times = star < 0 ? 1 : Integer.parseInt(word.substring(star + 1));
                for (int time = 0; time < times; time++) {
                    for (int i = 0; i < digits.length(); i += 2) {
                        bytes.write(Integer.parseInt(digits.substring(i, i + 2), 16));
                    }
                }
            }
        }
        return bytes.toByteArray();
    }

    /** Formats bytes like a golden file, 16 per line, for the message of a failing test. */
    public static String print(byte[] bytes) {
        StringBuilder text = new StringBuilder();
        int at = 0;
        while (at < bytes.length) {
            int zeros = 0;
            while (at + zeros < bytes.length && bytes[at + zeros] == 0) {
                zeros++;
            }
            if (zeros > 64) {
                text.append("00*").append(zeros).append('\n');
                at += zeros;
                continue;
            }
            int end = Math.min(bytes.length, at + 16);
            for (; at < end; at++) {
                text.append(String.format("%02x ", bytes[at]));
            }
            text.setCharAt(text.length() - 1, '\n');
        }
        return text.toString();
    }
}
