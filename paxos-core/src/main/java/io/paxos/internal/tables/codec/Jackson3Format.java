// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.codec;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import io.paxos.typed.Codec;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsontype.BasicPolymorphicTypeValidator;

/** JSON through Jackson 3. */
final class Jackson3Format extends JsonFormat {
    private final JsonMapper mapper = JsonMapper.builder()
            .findAndAddModules()
            .changeDefaultVisibility(visibility -> visibility.withFieldVisibility(JsonAutoDetect.Visibility.ANY))
            .enable(MapperFeature.REQUIRE_SETTERS_FOR_GETTERS)
            .enable(MapperFeature.ALLOW_FINAL_FIELDS_AS_MUTATORS)
            .polymorphicTypeValidator(BasicPolymorphicTypeValidator.builder().build())
            .enable(SerializationFeature.FAIL_ON_EMPTY_BEANS)
            .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
            .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
            .enable(DateTimeFeature.WRITE_DATES_WITH_ZONE_ID)
            .disable(DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
            .disable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8) // An escape can hold half of an emoji.
            .build();

    private Jackson3Format() {}

    static JsonFormat create() {
        return new Jackson3Format();
    }

    @Override
    public <T> Codec<T> codecOf(Class<T> type) {
        ObjectWriter writer = mapper.writer();
        ObjectReader reader = mapper.readerFor(type);
        return Codec.<T>of(writer::writeValueAsBytes, reader::readValue);
    }

    @Override
    @Nullable
    Object parse(byte[] json) {
        return mapper.readValue(json, Object.class);
    }
}
