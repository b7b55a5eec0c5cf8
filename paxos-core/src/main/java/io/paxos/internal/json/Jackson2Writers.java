// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import com.fasterxml.jackson.databind.ser.ContextualSerializer;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializerBase;
import com.fasterxml.jackson.databind.type.CollectionType;
import com.fasterxml.jackson.databind.type.MapType;
import io.paxos.internal.json.AnnotationRules.FieldNames;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Makes Jackson 2 write the specified scalars, and fields and collections in the specified order. */
@SuppressWarnings("serial") // No mapper is ever serialized.
final class Jackson2Writers extends BeanSerializerModifier {
    private final Scalars scalars;
    private final Supplier<? extends ObjectMapper> mapper;

    private Jackson2Writers(Scalars scalars, Supplier<? extends ObjectMapper> mapper) {
        this.scalars = scalars;
        this.mapper = mapper;
    }

    /** @param mapper returns the mapper that has this module, once it is built */
    static SimpleModule module(Scalars scalars, Supplier<? extends ObjectMapper> mapper) {
        var module = new SimpleModule("specified writers");
        scalars.writtenAsText().forEach(scalar -> module.addSerializer(scalar.type(), new TextWriter(scalar)));
        return module.setSerializerModifier(new Jackson2Writers(scalars, mapper));
    }

    @Override
    public List<BeanPropertyWriter> orderProperties(
            SerializationConfig config, BeanDescription type, List<BeanPropertyWriter> writers) {
        Class<?> raw = type.getBeanClass();
        Map<String, String> javaNames = type.findProperties().stream()
                .filter(field -> field.couldDeserialize()
                        || ValueShape.componentNamesOf(raw).contains(field.getInternalName())
                        || AnnotationRules.keepsComputedFields(raw))
                .collect(Collectors.toMap(BeanPropertyDefinition::getName, BeanPropertyDefinition::getInternalName));
        List<BeanPropertyWriter> stored = new ArrayList<>(writers);
        stored.removeIf(writer -> !javaNames.containsKey(writer.getName()));
        stored.sort(Comparator.comparing(
                writer -> new FieldNames(javaNames.getOrDefault(writer.getName(), ""), writer.getName()),
                AnnotationRules.fieldOrderOf(raw)));
        return stored;
    }

    @Override
    public JsonSerializer<?> modifyCollectionSerializer(
            SerializationConfig config, CollectionType type, BeanDescription unused, JsonSerializer<?> writer) {
        return ValueOrder.needsNoSorting(type.getRawClass()) ? writer : new SortingWriter(writer);
    }

    @Override
    public JsonSerializer<?> modifyMapSerializer(
            SerializationConfig config, MapType type, BeanDescription unused, JsonSerializer<?> writer) {
        return ValueOrder.needsNoSorting(type.getRawClass()) ? writer : new SortingWriter(writer);
    }

    @Override
    public JsonSerializer<?> modifyKeySerializer(
            SerializationConfig config, JavaType type, BeanDescription unused, JsonSerializer<?> writer) {
        Scalar scalar = scalars.find(type.getRawClass());
        if (scalar != null) {
            return new KeyWriter(scalar.toText()::apply);
        }
        return AnnotationRules.isKeyAsJson(type.getRawClass())
                ? new KeyWriter(key -> mapper.get().writerFor(type).writeValueAsString(key))
                : writer;
    }

    private static final class TextWriter extends ToStringSerializerBase {
        private final Scalar scalar;

        TextWriter(Scalar scalar) {
            super(scalar.type());
            this.scalar = scalar;
        }

        @Override
        public String valueToString(Object value) {
            return scalar.toText().apply(value);
        }
    }

    private static final class KeyWriter extends JsonSerializer<Object> {
        private final Jackson2Mappers.Conversion<Object, String> toText;

        KeyWriter(Jackson2Mappers.Conversion<Object, String> toText) {
            this.toText = toText;
        }

        @Override
        public void serialize(Object key, JsonGenerator out, SerializerProvider context) throws IOException {
            out.writeFieldName(toText.apply(key));
        }
    }

    private static final class SortingWriter extends JsonSerializer<Object> implements ContextualSerializer {
        private final JsonSerializer<Object> writer;

        @SuppressWarnings("unchecked") // It gets a collection or map, as before.
        SortingWriter(JsonSerializer<?> writer) {
            this.writer = (JsonSerializer<Object>) writer;
        }

        @Override
        public JsonSerializer<?> createContextual(SerializerProvider context, @Nullable BeanProperty field)
                throws JsonMappingException {
            return new SortingWriter(context.handleSecondaryContextualization(writer, field));
        }

        @Override
        public void serialize(Object value, JsonGenerator out, SerializerProvider context) throws IOException {
            writer.serialize(ValueOrder.toWrite(value), out, context);
        }

        @Override
        public void serializeWithType(Object value, JsonGenerator out, SerializerProvider context, TypeSerializer types)
                throws IOException {
            writer.serializeWithType(ValueOrder.toWrite(value), out, context, types);
        }
    }
}
