// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.Charset;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PlainTextTest {
    @Test
    void noCharacterBeginsALineOrControlsATerminal() {
        assertEquals("a  b c d e f", PlainText.oneLine("a\r\nb\tc\u0085d\u2028e\u2029f"));
        assertEquals("?[31m ?? ?", PlainText.oneLine("\u001b[31m \u202e\0 \ud83d"));
        assertEquals("Zoë 🙂", PlainText.oneLine("Zoë 🙂"));
    }

    @Test
    void onlyTheEndsOfAValueAreTrimmed() {
        assertEquals("two words", PlainText.trim("\ufeff \u00a0two words\r\n\n"));
        assertEquals("", PlainText.trim(" \n"));
    }

    @Test
    void aFileLosesItsByteOrderMarks() {
        assertEquals("é\nb", PlainText.decode("\ufeffé\n\ufeffb".getBytes(UTF_8)));
        assertEquals("a\nb", PlainText.decode("\ufeffa\ufeffb".getBytes(UTF_8)));
    }

    @Test
    void anotherEncodingIsNamedAndNeverGuessed() {
        for (Charset charset : List.of(UTF_16, UTF_16LE)) {
            var refusal = assertThrows(IllegalArgumentException.class, () -> PlainText.decode("a".getBytes(charset)));
            assertTrue(refusal.getMessage().contains("UTF-16"), refusal.getMessage());
        }
        assertFalse(PlainText.isDecoded(PlainText.decode("é".getBytes(ISO_8859_1))));
        assertTrue(PlainText.isDecoded(PlainText.decode("é".getBytes(UTF_8))));
    }
}
