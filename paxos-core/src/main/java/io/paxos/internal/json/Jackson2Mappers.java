// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.json;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamWriteFeature;
import com.fasterxml.jackson.core.io.NumberInput;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.exc.ValueInstantiationException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.jsontype.BasicPolymorphicTypeValidator;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.util.ClassUtil;
import java.io.IOException;
import java.lang.reflect.Member;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The settings of Jackson 2. {@link Jackson3Mappers} must give the same bytes. */
final class Jackson2Mappers extends Jackson {

    /** A function that may throw the checked exceptions of Jackson 2. */
    interface Conversion<F, T> {
        T apply(F input) throws IOException;
    }

    private static final class Specified {
        private static final Scalars SCALARS = new Scalars(new Jackson2Decimals());

        private static final JsonMapper MAPPER = common(JsonMapper.builder(JsonFactory.builder()
                        .streamReadConstraints(readLimits())
                        .disable(JsonFactory.Feature.FAIL_ON_SYMBOL_HASH_OVERFLOW)
                        .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
                        .build()))
                .annotationIntrospector(new Jackson2Introspector(SCALARS))
                .addModules(ObjectMapper.findModules().stream()
                        .filter(Jackson::isUsed)
                        .toList())
                .addModule(Jackson2Readers.module(SCALARS, Specified::mapper))
                .addModule(Jackson2Writers.module(SCALARS, Specified::mapper))
                .addHandler(new Jackson2Readers.ProblemHandler())
                .accessorNaming(new Jackson2Introspector.RecordAccessors())
                .disable(MapperFeature.INFER_PROPERTY_MUTATORS, MapperFeature.ALLOW_COERCION_OF_SCALARS)
                .disable(SerializationFeature.FAIL_ON_EMPTY_BEANS)
                .enable(
                        DeserializationFeature.FAIL_ON_NUMBERS_FOR_ENUMS,
                        DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                .build();

        private static JsonMapper mapper() {
            return MAPPER;
        }
    }

    private static final class FirstFormat {
        private static final JsonMapper MAPPER =
                common(JsonMapper.builder()).findAndAddModules().build();
    }

    private Jackson2Mappers() {}

    static Jackson create() {
        return new Jackson2Mappers();
    }

    /** The keys of a map are names, and may be as long as any text. Jackson 2.15 has no limit for them. */
    private static StreamReadConstraints readLimits() {
        StreamReadConstraints.Builder limits =
                StreamReadConstraints.builder().maxNestingDepth(READ_DEPTH_MAX).maxStringLength(Integer.MAX_VALUE);
        try {
            limits.getClass().getMethod("maxNameLength", int.class).invoke(limits, Integer.MAX_VALUE);
        } catch (ReflectiveOperationException hasNoLimit) {
            return limits.build();
        }
        return limits.build();
    }

    private static JsonMapper.Builder common(JsonMapper.Builder builder) {
        return builder.disable(StreamWriteFeature.USE_FAST_DOUBLE_WRITER) // See Decimals.
                .visibility(PropertyAccessor.FIELD, JsonAutoDetect.Visibility.ANY)
                .addModule(new SimpleModule("stored order")
                        .addAbstractTypeMapping(Set.class, LinkedHashSet.class)
                        .addAbstractTypeMapping(Map.class, LinkedHashMap.class))
                .addModule(Jackson2Optionals.module())
                .enable(MapperFeature.REQUIRE_SETTERS_FOR_GETTERS)
                .disable(MapperFeature.USE_GETTERS_AS_SETTERS)
                .polymorphicTypeValidator(
                        BasicPolymorphicTypeValidator.builder().build())
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES, DeserializationFeature.ACCEPT_FLOAT_AS_INT)
                .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
                .disable(SerializationFeature.WRITE_DURATIONS_AS_TIMESTAMPS)
                .enable(SerializationFeature.WRITE_DATES_WITH_ZONE_ID)
                .disable(DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE);
    }

    @Override
    int majorVersion() {
        return 2;
    }

    @Override
    Binding bind(Class<?> type) {
        JsonMapper mapper = Specified.MAPPER;
        return new Jackson2Binding(
                AnnotationRules.getsKindField(type) ? mapper.writerFor(type) : mapper.writer(), mapper.readerFor(type));
    }

    @Override
    @Nullable
    List<Property> propertiesOf(Class<?> type) {
        return Jackson2Properties.of(Specified.MAPPER, type);
    }

    @Override
    Binding bindFirstFormat(Class<?> type) {
        return new Jackson2Binding(FirstFormat.MAPPER.writer(), FirstFormat.MAPPER.readerFor(type));
    }

    /** Jackson 3 stores an enum's label, which may be the name of another constant. */
    @Override
    List<Binding> bindFirstFormats(Class<?> type) {
        var byLabel = new Jackson2Binding(
                FirstFormat.MAPPER.writer().with(SerializationFeature.WRITE_ENUMS_USING_TO_STRING),
                FirstFormat.MAPPER.readerFor(type).with(DeserializationFeature.READ_ENUMS_USING_TO_STRING));
        return List.of(bindFirstFormat(type), byLabel);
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

    private record Jackson2Binding(ObjectWriter writer, ObjectReader reader) implements Binding {
        @Override
        public byte[] write(Object value) {
            try {
                return writer.writeValueAsBytes(value);
            } catch (IOException | RuntimeException refused) {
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
            } catch (IOException | RuntimeException refused) {
                throw translate(refused);
            }
        }

        private static @Nullable Object readWith(ObjectReader chosen, byte[] json) throws IOException {
            try {
                return chosen.readValue(json);
            } catch (JacksonException refused) {
                if (!EscapedSurrogates.mayOccurIn(json)) {
                    throw refused;
                }
                return chosen.readValue(EscapedSurrogates.resolve(json));
            }
        }

        private static BindingException translate(Exception refused) {
            if (!(refused instanceof JsonMappingException failure)) {
                String problem =
                        refused instanceof JacksonException syntax ? syntax.getOriginalMessage() : refused.getMessage();
                return new BindingException("", String.valueOf(problem), false, refused);
            }
            String steps = failure.getPath().stream()
                    .map(step -> FieldPath.step(step.getFieldName(), step.getIndex()))
                    .collect(Collectors.joining());
            return new BindingException(
                    steps, failure.getOriginalMessage(), failure instanceof ValueInstantiationException, failure);
        }
    }

    private static final class Jackson2Decimals extends Decimals {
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
