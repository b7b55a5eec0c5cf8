// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.json;

import com.fasterxml.jackson.annotation.JsonFormat;
import io.paxos.internal.json.Scalar.Token;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.TokenStreamContext;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.DeserializationProblemHandler;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.deser.std.StdScalarDeserializer;
import tools.jackson.databind.ext.jdk8.Jdk8OptionalDeserializer;
import tools.jackson.databind.jsontype.TypeDeserializer;
import tools.jackson.databind.module.SimpleDeserializers;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.type.CollectionType;
import tools.jackson.databind.type.MapType;
import tools.jackson.databind.type.ReferenceType;
import tools.jackson.databind.util.AccessPattern;

/** Makes Jackson 3 read each value exactly, by the {@link Scalars} and the {@link ReadRules}. */
@SuppressWarnings("serial") // No mapper is ever serialized.
final class Jackson3Readers extends ValueDeserializerModifier {
    private Jackson3Readers() {}

    /** @param mapper returns the mapper that has this module, once it is built */
    @SuppressWarnings("unchecked") // Each reader returns values of its type.
    static SimpleModule module(Scalars scalars, Supplier<? extends ObjectMapper> mapper) {
        var module = new SimpleModule("exact readers") {
            @Override
            public void setupModule(SetupContext context) {
                super.setupModule(context);
                context.addDeserializers(new OptionalReaders());
                context.addValueInstantiators(new Jackson3Constructors());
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
        return module.setDeserializerModifier(new Jackson3Readers());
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
    private static Object readRecordKey(ObjectMapper mapper, JavaType type, String text) {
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
    public ValueDeserializer<?> modifyCollectionDeserializer(
            DeserializationConfig config,
            CollectionType type,
            BeanDescription.Supplier unused,
            ValueDeserializer<?> reader) {
        return new ContainerReader(reader);
    }

    @Override
    public ValueDeserializer<?> modifyMapDeserializer(
            DeserializationConfig config, MapType type, BeanDescription.Supplier unused, ValueDeserializer<?> reader) {
        return new ContainerReader(reader);
    }

    private static Object read(Scalar scalar, JsonParser in, @Nullable JsonFormat format) {
        JsonToken token = in.currentToken();
        if (token == JsonToken.VALUE_NUMBER_INT
                && scalar.ofLong() != null
                && in.getNumberType() != JsonParser.NumberType.BIG_INTEGER) {
            return scalar.read(in.getLongValue());
        }
        return scalar.read(kindOf(token), in.getString(), format);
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

    private static final class ScalarReader extends StdScalarDeserializer<Object> {
        private final Scalar scalar;
        private final @Nullable JsonFormat format;

        ScalarReader(Scalar scalar, @Nullable JsonFormat format) {
            super(scalar.type());
            this.scalar = scalar;
            this.format = format;
        }

        @Override
        public ValueDeserializer<?> createContextual(DeserializationContext context, @Nullable BeanProperty field) {
            return field == null ? this : new ScalarReader(scalar, field.getAnnotation(JsonFormat.class));
        }

        @Override
        public Object deserialize(JsonParser in, DeserializationContext context) {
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
        public Object deserialize(JsonParser in, DeserializationContext context) {
            if (!in.isExpectedStartArrayToken()) {
                return context.handleUnexpectedToken(handledType(), in);
            }
            return element.readArray(() -> in.nextToken() == JsonToken.END_ARRAY ? null : read(element, in, null));
        }
    }

    private static final class KeyReader extends KeyDeserializer {
        private final Function<String, Object> parser;

        KeyReader(Function<String, Object> parser) {
            this.parser = parser;
        }

        @Override
        public Object deserializeKey(String text, DeserializationContext context) {
            return parser.apply(text);
        }
    }

    private static final class ContainerReader extends DelegatingDeserializer {
        ContainerReader(ValueDeserializer<?> reader) {
            super(reader);
        }

        @Override
        protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> reader) {
            return new ContainerReader(reader);
        }

        @Override
        public Object deserialize(JsonParser in, DeserializationContext context) {
            TokenStreamContext elements = in.currentToken().isStructStart() ? in.streamReadContext() : null;
            Object container = super.deserialize(in, context);
            ReadRules.requireSize(container, elements == null ? 0 : elements.getEntryCount());
            return container;
        }

        @Override
        public @Nullable Object getAbsentValue(DeserializationContext context) {
            return ReadOptions.fillsCollections(context.getAttribute(ReadOptions.class))
                    ? getEmptyValue(context)
                    : null;
        }
    }

    private static final class OptionalReaders extends SimpleDeserializers {
        @Override
        public @Nullable ValueDeserializer<?> findReferenceDeserializer(
                ReferenceType type,
                DeserializationConfig config,
                BeanDescription.Supplier unused,
                @Nullable TypeDeserializer kinds,
                @Nullable ValueDeserializer<?> content) {
            return type.hasRawClass(Optional.class)
                    ? new OptionalReader(new Jdk8OptionalDeserializer(type, null, kinds, content))
                    : null;
        }
    }

    /** Jackson 3.0 gives a missing {@code Optional} null, and later versions an empty one. */
    private static final class OptionalReader extends DelegatingDeserializer {
        OptionalReader(ValueDeserializer<?> reader) {
            super(reader);
        }

        @Override
        protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> reader) {
            return new OptionalReader(reader);
        }

        @Override
        public Object getAbsentValue(DeserializationContext context) {
            return Optional.empty();
        }
    }

    static final class ProblemHandler extends DeserializationProblemHandler {
        @Override
        public boolean handleUnknownProperty(
                DeserializationContext context, JsonParser in, ValueDeserializer<?> reader, Object owner, String name) {
            if (in.currentToken() != JsonToken.VALUE_NULL) {
                ReadRules.onUnknownField(owner, name, in.getString(), context.getAttribute(ReadOptions.class));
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
