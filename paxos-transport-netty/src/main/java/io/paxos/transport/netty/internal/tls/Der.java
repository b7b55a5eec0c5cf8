// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.tls;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/** One element in DER, the binary encoding of certificates and keys (X.690). The JDK has no API for it. Immutable. */
final class Der {
    static final int BOOLEAN = 0x01;
    static final int INTEGER = 0x02;
    static final int BIT_STRING = 0x03;
    static final int OCTET_STRING = 0x04;
    static final int NULL = 0x05;
    static final int OBJECT_IDENTIFIER = 0x06;
    static final int UTC_TIME = 0x17;
    static final int GENERALIZED_TIME = 0x18;
    static final int SEQUENCE = 0x30;
    static final int IMPLICIT = 0x80;
    static final int EXPLICIT = 0xA0;

    /** In the first byte of a length, this bit means that the other bits count the bytes of the length. */
    private static final int LONG_FORM = 0x80;

    private static final int LENGTH_BYTES_MAX = 3;

    private final byte[] bytes;
    private final int start;
    private final int contentStart;
    private final int end;

    private Der(byte[] bytes, int start, int limit) throws IOException {
        if (limit - start < 2) {
            throw malformed();
        }
        int length = Byte.toUnsignedInt(bytes[start + 1]);
        int position = start + 2;
        if (length >= LONG_FORM) {
            int lengthBytes = length - LONG_FORM;
            if (lengthBytes == 0 || lengthBytes > Math.min(LENGTH_BYTES_MAX, limit - position)) {
                throw malformed();
            }
            length = 0;
            for (int i = 0; i < lengthBytes; i++) {
                length = (length << 8) | Byte.toUnsignedInt(bytes[position++]);
            }
        }
        if (length > limit - position) {
            throw malformed();
        }
        this.bytes = bytes;
        this.start = start;
        this.contentStart = position;
        this.end = position + length;
    }

    private static IOException malformed() {
        return new IOException("its DER encoding is damaged");
    }

    /** Reads the first element, and ignores any bytes after it. */
    static Der first(byte[] bytes) throws IOException {
        return new Der(bytes, 0, bytes.length);
    }

    /** Reads consecutive elements up to the last byte. */
    static List<Der> all(byte[] bytes) throws IOException {
        List<Der> elements = new ArrayList<>();
        int position = 0;
        while (position < bytes.length) {
            Der element = new Der(bytes, position, bytes.length);
            elements.add(element);
            position = element.end;
        }
        return elements;
    }

    int tag() {
        return Byte.toUnsignedInt(bytes[start]);
    }

    byte[] content() {
        return Arrays.copyOfRange(bytes, contentStart, end);
    }

    List<Der> children() throws IOException {
        return all(content());
    }

    /** Encodes tag, length and content. */
    static byte[] encode(int tag, byte[]... parts) {
        int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        if (length >= LONG_FORM) {
            int lengthBytes = Integer.BYTES - Integer.numberOfLeadingZeros(length) / Byte.SIZE;
            out.write(LONG_FORM + lengthBytes);
            for (int i = lengthBytes - 1; i > 0; i--) {
                out.write(length >>> (Byte.SIZE * i));
            }
        }
        out.write(length);
        Arrays.stream(parts).forEach(out::writeBytes);
        return out.toByteArray();
    }

    /** Encodes an object identifier whose content is given in hexadecimal. */
    static byte[] oid(String hex) {
        return encode(OBJECT_IDENTIFIER, HexFormat.of().parseHex(hex));
    }
}
