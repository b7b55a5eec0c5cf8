// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.lock;

/** Prepares names from other clients for a terminal. */
final class TerminalText {
    private TerminalText() {}

    /** Replaces control characters, so that the text cannot forge lines or send escape sequences. */
    static String printable(String text) {
        return text.replaceAll("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]", "?");
    }
}
