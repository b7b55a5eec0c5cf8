// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.json;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.ContextualDeserializer;
import com.fasterxml.jackson.databind.deser.DeserializationProblemHandler;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.deser.std.StdScalarDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.type.CollectionType;
import com.fasterxml.jackson.databind.type.MapType;
import com.fasterxml.jackson.databind.util.AccessPattern;
import io.paxos.internal.json.Scalar.Token;
import java.io.IOException;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Makes Jackson 2 read each value exactly, by the {@link Scalars} and the {@link ReadRules}. */
@SuppressWarnings("serial") // No mapper is ever serialized.
final class Jackson2Readers extends BeanDeserializerModifier {
    private Jackson2Readers() {}

    /** @param mapper returns the mapper that has this module, once it is built */
    @SuppressWarnings("unchecked") // Each reader returns values of its type.
    static SimpleModule module(Scalars scalars, Supplier<? extends ObjectMapper> mapper) {
        var module = new SimpleModule("exact readers") {
            @Override
            public void setupModule(SetupContext context) {
                super.setupModule(context);
                context.addKeyDeserializers((type, config, _) -> keyReaderOf(type, scalars, mapper));
            }
        };
        for (Scalar scalar : scalars.all()) {
            module.addDeserializer((Class<Object>) scalar.type(), new ScalarReader(scalar, null));
        }
        for (Class<?> array : Scalars.PRIMITIVE_ARRAYS) {
            Scalar element = Objects.requireNonNull(scalars.find(array.getComponentType()));
            module.addDeserializer((Class<Object>) array, new ArrayReader(array, element));
        }
        return module.setDeserializerModifier(new Jackson2Readers());
    }

    private static @Nullable KeyDeserializer keyReaderOf(
            JavaType type, Scalars scalars, Supplier<? extends ObjectMapper> mapper) {
        Scalar scalar = scalars.find(type.getRawClass());
        if (scalar != null) {
            return new KeyReader(scalar::readKey);
        }
        return type.isRecordType() ? new KeyReader(text -> readRecordKey(mapper.get(), type, text)) : null;
    }

    /** A record with {@code @JsonValue} has the text of that value, and any other has its JSON. */
    private static Object readRecordKey(ObjectMapper mapper, JavaType type, String text) throws IOException {
        ObjectReader reader = mapper.readerFor(type).with(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);
        if (AnnotationRules.isKeyAsJson(type.getRawClass())) {
            return reader.readValue(text);
        }
        try {
            return reader.readValue(mapper.writeValueAsBytes(text));
        } catch (JacksonException | IllegalArgumentException isNoText) {
            return reader.readValue(text);
        }
    }

    @Override
    public JsonDeserializer<?> modifyCollectionDeserializer(
            DeserializationConfig config, CollectionType type, BeanDescription unused, JsonDeserializer<?> reader) {
        return new ContainerReader(reader);
    }

    @Override
    public JsonDeserializer<?> modifyMapDeserializer(
            DeserializationConfig config, MapType type, BeanDescription unused, JsonDeserializer<?> reader) {
        return new ContainerReader(reader);
    }

    private static Object read(Scalar scalar, JsonParser in, @Nullable JsonFormat format) throws IOException {
        JsonToken token = in.currentToken();
        if (token == JsonToken.VALUE_NUMBER_INT
                && scalar.ofLong() != null
                && in.getNumberType() != JsonParser.NumberType.BIG_INTEGER) {
            return scalar.read(in.getLongValue());
        }
        return scalar.read(kindOf(token), in.getText(), format);
    }

    private static Token kindOf(JsonToken token) {
        if (token == JsonToken.VALUE_STRING) {
            return Token.TEXT;
        }
        if (token == JsonToken.VALUE_NULL) {
            return Token.NULL;
        }
        return token.isNumeric() ? Token.NUMBER : token.isBoolean() ? Token.BOOLEAN : Token.STRUCTURE;
    }

    private static final class ScalarReader extends StdScalarDeserializer<Object> implements ContextualDeserializer {
        private final Scalar scalar;
        private final @Nullable JsonFormat format;

        ScalarReader(Scalar scalar, @Nullable JsonFormat format) {
            super(scalar.type());
            this.scalar = scalar;
            this.format = format;
        }

        @Override
        public JsonDeserializer<?> createContextual(DeserializationContext context, @Nullable BeanProperty field) {
            return field == null ? this : new ScalarReader(scalar, field.getAnnotation(JsonFormat.class));
        }

        @Override
        public Object deserialize(JsonParser in, DeserializationContext context) throws IOException {
            return read(scalar, in, format);
        }

        @Override
        public @Nullable Object getNullValue(DeserializationContext context) {
            return scalar.readNull();
        }

        @Override
        public AccessPattern getNullAccessPattern() {
            return AccessPattern.DYNAMIC;
        }

        @Override
        public @Nullable Object getAbsentValue(DeserializationContext context) {
            return scalar.absent();
        }
    }

    private static final class ArrayReader extends StdScalarDeserializer<Object> {
        private final Scalar element;

        ArrayReader(Class<?> type, Scalar element) {
            super(type);
            this.element = element;
        }

        @Override
        public Object deserialize(JsonParser in, DeserializationContext context) throws IOException {
            if (!in.isExpectedStartArrayToken()) {
                return context.handleUnexpectedToken(handledType(), in);
            }
            return element.readArray(() -> in.nextToken() == JsonToken.END_ARRAY ? null : read(element, in, null));
        }
    }

    private static final class KeyReader extends KeyDeserializer {
        private final Jackson2Mappers.Conversion<String, Object> parser;

        KeyReader(Jackson2Mappers.Conversion<String, Object> parser) {
            this.parser = parser;
        }

        @Override
        public Object deserializeKey(String text, DeserializationContext context) throws IOException {
            return parser.apply(text);
        }
    }

    private static final class ContainerReader extends DelegatingDeserializer {
        ContainerReader(JsonDeserializer<?> reader) {
            super(reader);
        }

        @Override
        protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> reader) {
            return new ContainerReader(reader);
        }

        @Override
        public Object deserialize(JsonParser in, DeserializationContext context) throws IOException {
            JsonStreamContext elements = in.currentToken().isStructStart() ? in.getParsingContext() : null;
            Object container = super.deserialize(in, context);
            ReadRules.requireSize(container, elements == null ? 0 : elements.getEntryCount());
            return container;
        }

        @Override
        public @Nullable Object getAbsentValue(DeserializationContext context) throws JsonMappingException {
            return ReadOptions.fillsCollections(context.getAttribute(ReadOptions.class))
                    ? getEmptyValue(context)
                    : null;
        }
    }

    static final class ProblemHandler extends DeserializationProblemHandler {
        @Override
        public boolean handleUnknownProperty(
                DeserializationContext context, JsonParser in, JsonDeserializer<?> reader, Object owner, String name)
                throws IOException {
            if (in.currentToken() != JsonToken.VALUE_NULL) {
                ReadRules.onUnknownField(owner, name, in.getText(), context.getAttribute(ReadOptions.class));
            }
            return false;
        }

        @Override
        public Object handleWeirdStringValue(DeserializationContext context, Class<?> type, String text, String why) {
            return Objects.requireNonNullElse(ReadRules.constantWithLabel(type, text), NOT_HANDLED);
        }

        @Override
        public Object handleWeirdKey(DeserializationContext context, Class<?> type, String text, String why) {
            return handleWeirdStringValue(context, type, text, why);
        }
    }
}
