// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class UserFailuresTest {
    private static final class Bare extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Bare() {
            super("card", null, false, false);
        }
    }

    private static Exception passed(Exception thrown) {
        return assertThrows(
                Exception.class,
                () -> UserFailures.run("restore", () -> {
                    throw thrown;
                }));
    }

    @Test
    void markedExceptionStaysItselfAndIsFoundAsACause() {
        var thrown = new IOException("card");

        assertSame(thrown, passed(thrown));
        assertEquals(1, passed(thrown).getSuppressed().length);
        var wrapper = new UncheckedIOException(thrown);
        assertEquals(Optional.of("restore threw java.io.IOException"), UserFailures.openTextOf(wrapper));
        assertNull(UserFailures.ifOpen(wrapper));
    }

    @Test
    void exceptionThatRefusesAMarkIsWrapped() {
        assertEquals(Optional.of("restore threw " + Bare.class.getName()), UserFailures.openTextOf(passed(new Bare())));
    }

    @Test
    void failureOfTheDiskOrTheHeapIsOpen() {
        var full = new IOException("No space left on device", new OutOfMemoryError("Java heap space"));

        assertSame(full, UserFailures.ifOpen(full));
    }
}
