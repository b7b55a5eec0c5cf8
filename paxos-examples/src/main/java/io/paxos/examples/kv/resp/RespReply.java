// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.resp;

import io.netty.buffer.ByteBuf;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Encodes replies, in RESP2 unless stated otherwise. The caller owns the returned arrays. */
public final class RespReply {

    private static final int ERROR_CHARACTERS_MAX = 512;
    private static final int CR_LF = ('\r' << Byte.SIZE) | '\n';
    private static final byte[] RESP3_NULL = ascii("_\r\n");

    private RespReply() {}

    /** Returns a status such as {@code OK}. */
    public static byte[] status(String text) {
        return line('+', text);
    }

    /**
     * Returns an error. The text is an upper-case error code followed by a message. Line ends become spaces, so the
     * text can safely contain a client's input.
     */
    public static byte[] error(String text) {
        return line('-', text);
    }

    public static byte[] integer(long value) {
        return ascii(":" + value + "\r\n");
    }

    /** Returns a bulk string, or the null reply for null. */
    public static byte[] bulk(byte @Nullable [] value) {
        if (value == null) {
            return ascii("$-1\r\n");
        }
        int headerBytes = "$0\r\n".length();
        for (int rest = value.length / 10; rest > 0; rest /= 10) {
            headerBytes++;
        }
        byte[] reply = new byte[headerBytes + value.length + 2];
        reply[0] = '$';
        for (int at = headerBytes - 3, rest = value.length; at > 0; at--, rest /= 10) {
            reply[at] = (byte) ('0' + rest % 10);
        }
        reply[headerBytes - 2] = '\r';
        reply[headerBytes - 1] = '\n';
        System.arraycopy(value, 0, reply, headerBytes, value.length);
        reply[reply.length - 2] = '\r';
        reply[reply.length - 1] = '\n';
        return reply;
    }

    /** Appends a bulk string to the buffer. */
    public static void writeBulk(byte[] value, ByteBuf out) {
        writeDigits(value.length, out.writeByte('$'));
        out.writeShort(CR_LF).writeBytes(value).writeShort(CR_LF);
    }

    private static void writeDigits(int number, ByteBuf out) {
        if (number >= 10) {
            writeDigits(number / 10, out);
        }
        out.writeByte('0' + number % 10);
    }

    /** Returns a bulk string of the text in UTF-8. */
    public static byte[] bulk(String text) {
        return bulk(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns an array of encoded replies. */
    public static byte[] array(List<byte[]> replies) {
        return concatenate(ascii("*" + replies.size() + "\r\n"), replies);
    }

    /** Returns the null array, which reports an aborted transaction. */
    public static byte[] nullArray() {
        return ascii("*-1\r\n");
    }

    /** Returns a RESP3 map of encoded keys and values, which alternate in the list. */
    public static byte[] map(List<byte[]> keysAndValues) {
        return concatenate(ascii("%" + keysAndValues.size() / 2 + "\r\n"), keysAndValues);
    }

    /** Returns a RESP3 verbatim string of plain text. */
    public static byte[] verbatim(String text) {
        byte[] reply = bulk("txt:" + text);
        reply[0] = '=';
        return reply;
    }

    /**
     * Converts a well-formed reply to RESP3, by replacing its nulls at any depth. A reply without nulls is returned
     * without a copy.
     */
    public static byte[] toResp3(byte[] reply) {
        ByteArrayOutputStream converted = null;
        int copied = 0;
        int start = 0;
        while (start < reply.length) {
            byte type = reply[start];
            int end = start + 1;
            int length = 0;
            while (reply[end] != '\r') {
                length = length * 10 + (reply[end++] - '0');
            }
            end += 2;
            if ((type == '$' || type == '*') && reply[start + 1] == '-') {
                converted = converted == null ? new ByteArrayOutputStream(reply.length) : converted;
                converted.write(reply, copied, start - copied);
                converted.writeBytes(RESP3_NULL);
                copied = end;
            } else if (type == '$' || type == '=') {
                end = Math.addExact(end + 2, Math.max(0, length));
            }
            start = end;
        }
        if (converted == null) {
            return reply;
        }
        converted.write(reply, copied, reply.length - copied);
        return converted.toByteArray();
    }

    /** Returns the number in the first line of a well-formed integer, array or bulk string. */
    public static long numberOf(byte[] reply) {
        return numberAt(reply, 0);
    }

    /** Returns the encoded elements of a well-formed array. */
    public static List<byte[]> elementsOf(byte[] array) {
        List<byte[]> elements = new ArrayList<>();
        int start = nextLine(array, 0);
        while (start < array.length) {
            int end = endOf(array, start);
            elements.add(Arrays.copyOfRange(array, start, end));
            start = end;
        }
        return elements;
    }

    /** Returns the bytes of a bulk reply that is not null. */
    public static byte[] contentOf(byte[] bulk) {
        return Arrays.copyOfRange(bulk, nextLine(bulk, 0), bulk.length - 2);
    }

    private static int endOf(byte[] reply, int start) {
        int end = start;
        for (long open = 1; open > 0; open--) {
            byte type = reply[end];
            long size = type == '$' || type == '*' ? numberAt(reply, end) : -1;
            end = nextLine(reply, end) + (type == '$' && size >= 0 ? (int) size + 2 : 0);
            open += type == '*' ? Math.max(0, size) : 0;
        }
        return end;
    }

    private static long numberAt(byte[] reply, int start) {
        int digits = nextLine(reply, start) - start - 3;
        return Long.parseLong(new String(reply, start + 1, digits, StandardCharsets.US_ASCII));
    }

    /** Returns the index after the line that begins at {@code start}. */
    public static int nextLine(byte[] reply, int start) {
        int end = start;
        while (reply[end] != '\r') {
            end++;
        }
        return end + 2;
    }

    private static byte[] concatenate(byte[] header, List<byte[]> replies) {
        int length = header.length;
        for (byte[] reply : replies) {
            length = Math.addExact(length, reply.length);
        }
        ByteBuffer array = ByteBuffer.allocate(length).put(header);
        replies.forEach(array::put);
        return array.array();
    }

    /**
     * Encodes a one-line reply, with spaces instead of control characters. A line end in the text would end the reply
     * early, and the client would read the remainder as the next reply.
     */
    private static byte[] line(char type, String text) {
        StringBuilder line = new StringBuilder(text.length() + 3).append(type);
        int end = Math.min(text.length(), ERROR_CHARACTERS_MAX);
        for (int i = 0; i < end; i++) {
            char c = text.charAt(i);
            line.append(c < ' ' ? ' ' : c);
        }
        return line.append("\r\n").toString().getBytes(StandardCharsets.UTF_8);
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
