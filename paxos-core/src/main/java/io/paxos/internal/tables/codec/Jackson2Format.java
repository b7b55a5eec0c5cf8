// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.codec;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.jsontype.BasicPolymorphicTypeValidator;
import io.paxos.typed.Codec;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** JSON through Jackson 2. Dates need its module {@code jackson-datatype-jsr310}. */
final class Jackson2Format extends JsonFormat {
    private final JsonMapper mapper = JsonMapper.builder()
            .findAndAddModules()
            .visibility(PropertyAccessor.FIELD, JsonAutoDetect.Visibility.ANY)
            .enable(MapperFeature.REQUIRE_SETTERS_FOR_GETTERS)
            .disable(MapperFeature.USE_GETTERS_AS_SETTERS)
            .polymorphicTypeValidator(BasicPolymorphicTypeValidator.builder().build())
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
            .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
            .disable(SerializationFeature.WRITE_DURATIONS_AS_TIMESTAMPS)
            .enable(SerializationFeature.WRITE_DATES_WITH_ZONE_ID)
            .disable(DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
            .build();

    private Jackson2Format() {}

    static JsonFormat create() {
        return new Jackson2Format();
    }

    @Override
    public <T> Codec<T> codecOf(Class<T> type) {
        ObjectWriter writer = mapper.writer();
        ObjectReader reader = mapper.readerFor(type);
        return Codec.<T>of(writer::writeValueAsBytes, reader::readValue);
    }

    @Override
    @Nullable
    Object parse(byte[] json) throws IOException {
        return mapper.readValue(json, Object.class);
    }
}
