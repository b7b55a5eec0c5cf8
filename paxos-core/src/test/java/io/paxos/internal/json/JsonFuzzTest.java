// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.json;

import static io.paxos.internal.json.JsonSamples.json;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.paxos.internal.json.JsonOutline.Field;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Any bytes are read or refused. The outline accepts what Jackson accepts, and finds the same fields. */
final class JsonFuzzTest {
    record Sample(String text, double real, BigDecimal price, Instant at, Locale locale, Map<Long, Set<Object>> rest) {}

    private static final JsonMapper JACKSON = new JsonMapper();
    private static final TableJson<Sample> FORMAT = new TableJson<>(Sample.class);

    static Stream<byte[]> samples() {
        return Stream.of(
                        "{'text':'a\\n\\uD83C\\uDF75é','real':-1.5e-7,'price':1.50,'at':'1970-01-01T00:00:01Z'}\n",
                        " {'locale' : 'zh_TW_#Hant', 'rest':{'1':[true,null,{'b\\u0041':[]}]},'new':0}",
                        "[".repeat(5_000))
                .map(JsonSamples::json);
    }

    @MethodSource("samples")
    @FuzzTest(maxDuration = "1m")
    void aTextIsReadOrRefused(byte[] bytes) {
        Optional<Field> outline = JsonOutline.of(bytes);
        try {
            JsonNode tree = JACKSON.readTree(bytes);
            // Jackson also reads UTF-16, skips a byte order mark, and tolerates some malformed UTF-8.
            if (tree.isObject() && bytes[0] == '{' && bytes[1] != 0 && isAscii(bytes)) {
                assertEquals(
                        List.copyOf(tree.propertyNames()),
                        List.copyOf(outline.orElseThrow().children().keySet()));
            }
            Sample read = FORMAT.decodeWhole(bytes, Set.of(), new TreeSet<>());
            assertEquals(ValueText.of(read), ValueText.of(FORMAT.decode(FORMAT.encode(read, () -> true))));
        } catch (JacksonException | IllegalArgumentException refused) {
            assertTrue(refused.getMessage() != null, "a refusal has a reason");
        }
    }

    private static boolean isAscii(byte[] bytes) {
        for (byte each : bytes) {
            if (each < 0) {
                return false;
            }
        }
        return true;
    }

    @Test
    void aSampleWithOneFlippedBitIsReadOrRefused() {
        for (byte[] sample : samples().limit(2).toList()) {
            for (int bit = 0; bit < Byte.SIZE * sample.length; bit++) {
                byte[] changed = sample.clone();
                changed[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
                aTextIsReadOrRefused(changed);
            }
        }
    }

    @Test
    void malformedTextsHaveNoOutline() {
        Stream.of("", "{", "{'a':1,}", "[1,]", "[,1]", "{'a' 1}", "01", "'\\x'", "'\\u12'", "{} x", "nul")
                .forEach(text -> assertEquals(Optional.empty(), JsonOutline.of(json(text)), text));
    }
}
