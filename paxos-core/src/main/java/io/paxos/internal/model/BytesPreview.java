// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.model;

import java.util.HexFormat;

/** Describes byte arrays in {@code toString} methods. Applications should not depend on this class or its format. */
public final class BytesPreview {

    private static final int SHOWN_BYTES_MAX = 16;

    private BytesPreview() {}

    /** Returns the length and the first bytes in hexadecimal, such as {@code 2 bytes 6f6b}. */
    public static String of(byte[] bytes) {
        int shownBytes = Math.min(bytes.length, SHOWN_BYTES_MAX);
        return bytes.length
                + (bytes.length == 1 ? " byte" : " bytes")
                + (shownBytes == 0 ? "" : " " + HexFormat.of().formatHex(bytes, 0, shownBytes))
                + (shownBytes < bytes.length ? "..." : "");
    }
}
