// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.paxos.examples.kv.Main.OperatorException;
import java.io.IOException;
import java.io.StreamTokenizer;
import java.io.StringReader;
import java.nio.charset.Charset;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Detects an argument file whose {@code --data} meant another directory in the first two releases. They began a comment
 * inside a word, and expanded escapes inside quotes. Without this check, an upgraded node would start empty.
 */
final class FormerDataOption {
    private static final String OPTION = "--data";

    private FormerDataOption() {}

    /**
     * Checks one file.
     *
     * @param words the words of the content in the current syntax
     * @throws IllegalArgumentException if only the former directory contains a node
     */
    static void requireSameNode(byte[] content, List<String> words) throws IOException {
        String current = valueIn(words);
        String former = valueIn(formerWordsOf(content));
        if (current != null && former != null && !former.equals(current) && hasNode(former) && !hasNode(current)) {
            throw new IllegalArgumentException(OPTION + " now means " + current + ", which contains no node. Older"
                    + " releases read it as " + former + ", which contains one. Write that path, or put the new one on"
                    + " the command line");
        }
    }

    private static List<String> formerWordsOf(byte[] content) throws IOException {
        StreamTokenizer tokens = new StreamTokenizer(new StringReader(new String(content, Charset.defaultCharset())));
        tokens.resetSyntax();
        tokens.wordChars(' ' + 1, 255);
        tokens.whitespaceChars(0, ' ');
        tokens.quoteChar('"');
        tokens.quoteChar('\'');
        tokens.commentChar('#');
        List<String> words = new ArrayList<>();
        while (tokens.nextToken() != StreamTokenizer.TT_EOF) {
            words.add(tokens.sval);
        }
        return words;
    }

    private static @Nullable String valueIn(List<String> words) {
        for (int i = 0; i < words.size(); i++) {
            if (words.get(i).startsWith(OPTION + "=")) {
                return words.get(i).substring(OPTION.length() + 1);
            } else if (words.get(i).equals(OPTION) && i + 1 < words.size()) {
                return words.get(i + 1);
            }
        }
        return null;
    }

    private static boolean hasNode(String directory) {
        try {
            return !DataDirectory.isUnformatted(Path.of(directory));
        } catch (OperatorException | InvalidPathException unusable) {
            return false;
        }
    }
}
