// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.codec;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Encodes text so that the bytes have the order of {@link String#compareTo}. Each {@code char} takes one to three
 * bytes, as in UTF-8, so half of an emoji survives too. No text contains a zero byte, which can therefore end it.
 */
public final class OrderedText {
    private static final int ESCAPE = 1;

    private OrderedText() {}

    /** Returns the bytes of a text, without an end. */
    public static byte[] encode(String text) {
        byte[] bytes = new byte[3 * text.length()];
        int length = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c <= ESCAPE) {
                bytes[length++] = ESCAPE;
                bytes[length++] = (byte) (c + 1);
            } else if (c < 0x80) {
                bytes[length++] = (byte) c;
            } else if (c < 0x800) {
                bytes[length++] = (byte) (0xc0 | c >> 6);
                bytes[length++] = (byte) (0x80 | (c & 0x3f));
            } else {
                bytes[length++] = (byte) (0xe0 | c >> 12);
                bytes[length++] = (byte) (0x80 | (c >> 6 & 0x3f));
                bytes[length++] = (byte) (0x80 | (c & 0x3f));
            }
        }
        return Arrays.copyOf(bytes, length);
    }

    /** Reads a text and the zero byte after it. */
    static String decode(ByteBuffer in) {
        StringBuilder text = new StringBuilder();
        for (int first = Byte.toUnsignedInt(in.get()); first != 0; first = Byte.toUnsignedInt(in.get())) {
            if (first == ESCAPE) {
                text.append((char) (in.get() - 1));
            } else if (first < 0x80) {
                text.append((char) first);
            } else if (first < 0xe0) {
                text.append((char) ((first & 0x1f) << 6 | (in.get() & 0x3f)));
            } else {
                text.append((char) ((first & 0x0f) << 12 | (in.get() & 0x3f) << 6 | (in.get() & 0x3f)));
            }
        }
        return text.toString();
    }
}
