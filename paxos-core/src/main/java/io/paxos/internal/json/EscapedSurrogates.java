// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Resolves the escapes of surrogates in a text that Jackson has refused. Some of its versions refuse half an emoji in a
 * map's key. A caller's text could then keep a node from saving its state, or fail a command on only some nodes.
 */
final class EscapedSurrogates {
    /** Also matches an escaped backslash, because that begins no escape. */
    private static final Pattern ESCAPE = Pattern.compile("\\\\(?:\\\\|u([dD][89a-fA-F]\\p{XDigit}{2}))");

    private EscapedSurrogates() {}

    static boolean mayOccurIn(byte[] json) {
        for (int i = 0; i < json.length - 2; i++) {
            if (json[i] == '\\' && json[i + 1] == 'u' && (json[i + 2] == 'D' || json[i + 2] == 'd')) {
                return true;
            }
        }
        return false;
    }

    static String resolve(byte[] json) {
        try {
            return ESCAPE.matcher(UTF_8.newDecoder().decode(ByteBuffer.wrap(json)))
                    .replaceAll(escape -> escape.group(1) == null
                            ? Matcher.quoteReplacement(escape.group())
                            : Character.toString(HexFormat.fromHexDigits(escape.group(1))));
        } catch (CharacterCodingException malformed) {
            throw new IllegalArgumentException("the text is not UTF-8", malformed);
        }
    }
}
