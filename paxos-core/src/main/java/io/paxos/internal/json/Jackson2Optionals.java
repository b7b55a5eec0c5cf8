// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.deser.ContextualDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import com.fasterxml.jackson.databind.type.TypeFactory;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Lets Jackson 2 treat an {@code Optional} as Jackson 3 does. It converts one to a reference, which it knows. */
@SuppressWarnings("serial") // No mapper is ever serialized.
final class Jackson2Optionals extends BeanSerializerModifier {
    private Jackson2Optionals() {}

    static SimpleModule module() {
        return new SimpleModule("optionals")
                .addDeserializer(Optional.class, new OptionalReader(null))
                .setSerializerModifier(new Jackson2Optionals());
    }

    @Override
    public JsonSerializer<?> modifySerializer(
            SerializationConfig config, BeanDescription type, JsonSerializer<?> writer) {
        return type.getBeanClass() == Optional.class || Scalars.EMPTY_OPTIONALS.containsKey(type.getBeanClass())
                ? new OptionalWriter(referenceFor(type.getType(), config.getTypeFactory()))
                : writer;
    }

    private static JavaType referenceFor(JavaType optional, TypeFactory types) {
        return types.constructReferenceType(AtomicReference.class, optional.containedTypeOrUnknown(0));
    }

    private static @Nullable Object contentOf(Object optional) {
        if (optional instanceof OptionalInt number) {
            return number.isPresent() ? number.getAsInt() : null;
        }
        if (optional instanceof OptionalLong number) {
            return number.isPresent() ? number.getAsLong() : null;
        }
        if (optional instanceof OptionalDouble number) {
            return number.isPresent() ? number.getAsDouble() : null;
        }
        return ((Optional<?>) optional).orElse(null);
    }

    private static final class OptionalWriter extends JsonSerializer<Object> {
        private final JavaType reference;

        OptionalWriter(JavaType reference) {
            this.reference = reference;
        }

        @Override
        public void serialize(Object optional, JsonGenerator out, SerializerProvider context) throws IOException {
            context.findValueSerializer(reference, null)
                    .serialize(new AtomicReference<>(contentOf(optional)), out, context);
        }

        @Override
        public boolean isEmpty(SerializerProvider context, Object optional) {
            return contentOf(optional) == null;
        }
    }

    private static final class OptionalReader extends JsonDeserializer<Optional<?>> implements ContextualDeserializer {
        /** Null until Jackson has named the type of the content. */
        private final @Nullable JsonDeserializer<Object> references;

        OptionalReader(@Nullable JsonDeserializer<Object> references) {
            this.references = references;
        }

        @Override
        public JsonDeserializer<?> createContextual(DeserializationContext context, @Nullable BeanProperty field)
                throws JsonMappingException {
            JavaType reference = referenceFor(context.getContextualType(), context.getTypeFactory());
            return new OptionalReader(context.findContextualValueDeserializer(reference, field));
        }

        @Override
        public Optional<?> deserialize(JsonParser in, DeserializationContext context) throws IOException {
            Object reference = Objects.requireNonNull(references).deserialize(in, context);
            return Optional.ofNullable(((AtomicReference<?>) reference).get());
        }

        @Override
        public Optional<?> getNullValue(DeserializationContext context) {
            return Optional.empty();
        }
    }
}
