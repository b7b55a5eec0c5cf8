// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.json;

import static io.paxos.internal.json.JsonSamples.json;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.paxos.internal.base.IgnoredFieldException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

/** A lenient mapper of the application cannot drop a field unnoticed, and nothing else is refused. */
final class IgnoredFieldsTest {
    private static final JsonMapper LENIENT = new JsonMapper();

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
    @JsonSubTypes({
        @JsonSubTypes.Type(value = Tea.class, name = "tea"),
        @JsonSubTypes.Type(value = Cup.class, name = "cup")
    })
    sealed interface Item {}

    record Tea(Integer grams) implements Item {}

    record Cup(String colour) implements Item {}

    @JsonInclude(JsonInclude.Include.NON_DEFAULT)
    record Order(
            Long cents,
            @JsonAlias("note") String comment,

            @JsonProperty(access = JsonProperty.Access.WRITE_ONLY)
            String token,

            List<Item> items,
            Map<Integer, String> byNumber) {}

    private final AtomicInteger decodings = new AtomicInteger();

    @Test
    void aRepeatedFieldIsRefusedUnlessTheCodecKeepsIt() {
        String text = "{'cents':1,'cents':1000}";

        String refusal =
                assertThrows(IgnoredFieldException.class, () -> decode(text)).getMessage();

        assertTrue(refusal.endsWith("cents occurs twice"), refusal);
        assertArrayEquals(json(text), IgnoredFields.decodeWhole(json(text), byte[]::clone, byte[]::clone));
    }

    private Order decode(String text) {
        return IgnoredFields.decodeWhole(
                json(text),
                bytes -> {
                    decodings.incrementAndGet();
                    return LENIENT.readValue(bytes, Order.class);
                },
                LENIENT::writeValueAsBytes);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            discount    | {'cents':1000,'discount':300}
            gift        | {'gift':true,'note':'x'}
            to          | {'to':{'zip':'1'}}
            dis count   | {'dis\\ncount':'x'}
            items.grams | {'items':[{'type':'tea','grams':5},{'type':'cup','grams':200}]}
            """)
    void anIgnoredFieldIsRefusedWithItsName(String field, String text) {
        assertEquals(
                "this code does not know the field " + field,
                assertThrows(IgnoredFieldException.class, () -> decode(text)).getMessage());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                " { 'comment' : 'x' , 'cents' : 5 } ",
                "{'note':'x'}",
                "{'token':'x'}",
                "{'cents':'5'}",
                "{'byNumber':{'01':'a'}}",
                "{'discount':null,'count':0,'gift':false,'tags':[ ],'to':{},'code':''}"
            })
    void anyOtherSpellingIsAccepted(String text) {
        assertEquals(LENIENT.readValue(json(text), Order.class), decode(text));
    }

    @Test
    void theUsualSpellingIsDecodedOnce() {
        assertEquals(5, decode("{'cents':5}").cents());
        assertEquals(1, decodings.get());
    }

    @Test
    void theProbesOfOneTextAreBounded() {
        String keys =
                IntStream.range(0, 50_000).mapToObj(key -> "'0" + key + "':'a'").collect(Collectors.joining(","));

        assertEquals(50_000, decode("{'byNumber':{" + keys + "}}").byNumber().size());
        assertTrue(decodings.get() <= 9, decodings + " decodings");
    }

    @Test
    void aCodecThatCannotEncodeIsAccepted() {
        assertEquals("x", IgnoredFields.decodeWhole(json("{'a':1}"), bytes -> "x", value -> {
            throw new IllegalArgumentException("only decodes");
        }));
    }
}
