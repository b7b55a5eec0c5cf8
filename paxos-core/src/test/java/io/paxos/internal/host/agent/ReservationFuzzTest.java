// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.paxos.model.Incarnation;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.provider.MethodSource;

/** The name of a reservation never changes, and any name is parsed exactly or ignored. */
final class ReservationFuzzTest {
    private static final String VERSION_ONE = "7-1234-12-00c0ffee00c0ffee.reserved";

    static Stream<byte[]> samples() {
        return Stream.of(VERSION_ONE, "7-1234-012-00c0ffee00c0ffee.reserved", "7-1234", "")
                .map(name -> name.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void versionOneIsWrittenAndRead() {
        var reservation = new Reservation(7, 1234, 12, new Incarnation(0xc0ffee00c0ffeeL));

        assertEquals(VERSION_ONE, reservation.name());
        assertEquals(Optional.of(reservation), Reservation.named(VERSION_ONE));
        assertEquals(Optional.empty(), Reservation.named("7-1234-12-0000000000000000.reserved"));
    }

    @MethodSource("samples")
    @FuzzTest(maxDuration = "1m")
    void aParsedNameIsWrittenAgainUnchanged(byte[] bytes) {
        String name = new String(bytes, StandardCharsets.UTF_8);

        assertEquals(name, Reservation.named(name).map(Reservation::name).orElse(name));
    }
}
