// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.json;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import java.lang.reflect.Member;
import java.time.Month;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamWriteConstraints;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.core.io.NumberInput;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.cfg.MapperBuilder;
import tools.jackson.databind.exc.ValueInstantiationException;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsontype.BasicPolymorphicTypeValidator;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.std.ToStringSerializer;
import tools.jackson.databind.util.ClassUtil;

/** The settings of Jackson 3. {@link Jackson2Mappers} must give the same bytes. */
final class Jackson3Mappers extends Jackson {

    private static final class Specified {
        private static final Scalars SCALARS = new Scalars(new Jackson3Decimals());

        private static final JsonMapper MAPPER = common(JsonMapper.builder(JsonFactory.builder()
                        .streamReadConstraints(StreamReadConstraints.builder()
                                .maxNestingDepth(READ_DEPTH_MAX)
                                .maxStringLength(Integer.MAX_VALUE)
                                .maxNameLength(Integer.MAX_VALUE)
                                .build())
                        .streamWriteConstraints(StreamWriteConstraints.builder()
                                .maxNestingDepth(JsonOutline.DEPTH_MAX)
                                .build())
                        .disable(JsonFactory.Feature.FAIL_ON_SYMBOL_HASH_OVERFLOW)
                        .build()))
                .annotationIntrospector(new Jackson3Introspector(SCALARS))
                .addModules(MapperBuilder.findModules().stream()
                        .filter(Jackson::isUsed)
                        .toList())
                .addModule(Jackson3Readers.module(SCALARS, Specified::mapper))
                .addModule(Jackson3Writers.module(SCALARS, Specified::mapper))
                .addHandler(new Jackson3Readers.ProblemHandler())
                .accessorNaming(new Jackson3Introspector.RecordAccessors())
                .disable(MapperFeature.INFER_PROPERTY_MUTATORS, MapperFeature.ALLOW_COERCION_OF_SCALARS)
                .disable(SerializationFeature.FAIL_ON_EMPTY_BEANS)
                .disable(EnumFeature.WRITE_ENUMS_USING_TO_STRING, EnumFeature.READ_ENUMS_USING_TO_STRING)
                .enable(EnumFeature.FAIL_ON_NUMBERS_FOR_ENUMS)
                .build();

        private static JsonMapper mapper() {
            return MAPPER;
        }
    }

    private static final class FirstFormat {
        private static final JsonMapper MAPPER = common(JsonMapper.builder())
                .findAndAddModules()
                .enable(SerializationFeature.FAIL_ON_EMPTY_BEANS)
                .build();

        /** Both versions read the name of a month. Jackson 2 takes its number for the next month. */
        private static final JsonMapper WITH_MONTH_NAMES = MAPPER.rebuild()
                .addModule(new SimpleModule("month names").addSerializer(Month.class, ToStringSerializer.instance))
                .build();
    }

    private Jackson3Mappers() {}

    static Jackson create() {
        return new Jackson3Mappers();
    }

    private static JsonMapper.Builder common(JsonMapper.Builder builder) {
        return builder.disable(StreamWriteFeature.USE_FAST_DOUBLE_WRITER) // See Decimals.
                .changeDefaultVisibility(visibility -> visibility.withFieldVisibility(JsonAutoDetect.Visibility.ANY))
                .addModule(new SimpleModule("stored order")
                        .addAbstractTypeMapping(Set.class, LinkedHashSet.class)
                        .addAbstractTypeMapping(Map.class, LinkedHashMap.class))
                .enable(MapperFeature.REQUIRE_SETTERS_FOR_GETTERS, MapperFeature.ALLOW_FINAL_FIELDS_AS_MUTATORS)
                .polymorphicTypeValidator(
                        BasicPolymorphicTypeValidator.builder().build())
                .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES, DeserializationFeature.ACCEPT_FLOAT_AS_INT)
                .enable(DateTimeFeature.WRITE_DATES_WITH_ZONE_ID)
                .disable(DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
                .disable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8); // An escape can hold half of an emoji.
    }

    @Override
    int majorVersion() {
        return 3;
    }

    @Override
    Binding bind(Class<?> type) {
        JsonMapper mapper = Specified.MAPPER;
        return new Jackson3Binding(
                AnnotationRules.getsKindField(type) ? mapper.writerFor(type) : mapper.writer(), mapper.readerFor(type));
    }

    @Override
    @Nullable
    List<Property> propertiesOf(Class<?> type) {
        return Jackson3Properties.of(Specified.MAPPER, type);
    }

    @Override
    Binding bindFirstFormat(Class<?> type) {
        return new Jackson3Binding(FirstFormat.MAPPER.writer(), FirstFormat.MAPPER.readerFor(type));
    }

    @Override
    Binding bindForOldMembers(Class<?> type) {
        return new Jackson3Binding(FirstFormat.WITH_MONTH_NAMES.writer(), FirstFormat.MAPPER.readerFor(type));
    }

    @Override
    List<Binding> bindFirstFormats(Class<?> type) {
        return List.of(bindFirstFormat(type), bindForOldMembers(type));
    }

    @Override
    boolean tryOpen(Member member) {
        try {
            ClassUtil.checkAndFixAccess(member, true);
            return true;
        } catch (IllegalArgumentException closed) {
            return false;
        }
    }

    private record Jackson3Binding(ObjectWriter writer, ObjectReader reader) implements Binding {
        @Override
        public byte[] write(Object value) {
            try {
                return writer.writeValueAsBytes(value);
            } catch (RuntimeException refused) {
                throw translate(refused);
            }
        }

        @Override
        public @Nullable Object read(byte[] json, @Nullable ReadOptions options) {
            ObjectReader chosen = options == null ? reader : reader.withAttribute(ReadOptions.class, options);
            if (options != null && options.missing() == ReadOptions.Missing.REFUSED) {
                chosen = chosen.with(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES);
            }
            try {
                return readWith(chosen, json);
            } catch (RuntimeException refused) {
                throw translate(refused);
            }
        }

        private static @Nullable Object readWith(ObjectReader chosen, byte[] json) {
            try {
                return chosen.readValue(json);
            } catch (JacksonException refused) {
                if (!EscapedSurrogates.mayOccurIn(json)) {
                    throw refused;
                }
                return chosen.readValue(EscapedSurrogates.resolve(json));
            }
        }

        private static BindingException translate(RuntimeException refused) {
            if (!(refused instanceof JacksonException failure)) {
                return new BindingException("", String.valueOf(refused.getMessage()), false, refused);
            }
            String steps = failure.getPath().stream()
                    .map(step -> FieldPath.step(step.getPropertyName(), step.getIndex()))
                    .collect(Collectors.joining());
            return new BindingException(
                    steps, failure.getOriginalMessage(), failure instanceof ValueInstantiationException, failure);
        }
    }

    private static final class Jackson3Decimals extends Decimals {
        @Override
        double parseDouble(String text) {
            return NumberInput.parseDouble(text, true);
        }

        @Override
        float parseFloat(String text) {
            return NumberInput.parseFloat(text, true);
        }
    }
}
