// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.json;

import io.paxos.internal.json.AnnotationRules.FieldNames;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.jsontype.TypeSerializer;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.BeanPropertyWriter;
import tools.jackson.databind.ser.ValueSerializerModifier;
import tools.jackson.databind.ser.std.ToStringSerializerBase;
import tools.jackson.databind.type.CollectionType;
import tools.jackson.databind.type.MapType;

/** Makes Jackson 3 write the specified scalars, and fields and collections in the specified order. */
@SuppressWarnings("serial") // No mapper is ever serialized.
final class Jackson3Writers extends ValueSerializerModifier {
    private final Scalars scalars;
    private final Supplier<? extends ObjectMapper> mapper;

    private Jackson3Writers(Scalars scalars, Supplier<? extends ObjectMapper> mapper) {
        this.scalars = scalars;
        this.mapper = mapper;
    }

    /** @param mapper returns the mapper that has this module, once it is built */
    static SimpleModule module(Scalars scalars, Supplier<? extends ObjectMapper> mapper) {
        var module = new SimpleModule("specified writers");
        scalars.writtenAsText().forEach(scalar -> module.addSerializer(scalar.type(), new TextWriter(scalar)));
        return module.setSerializerModifier(new Jackson3Writers(scalars, mapper));
    }

    @Override
    public List<BeanPropertyWriter> orderProperties(
            SerializationConfig config, BeanDescription.Supplier type, List<BeanPropertyWriter> writers) {
        Class<?> raw = type.getBeanClass();
        Map<String, String> javaNames = type.get().findProperties().stream()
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
    public ValueSerializer<?> modifyCollectionSerializer(
            SerializationConfig config,
            CollectionType type,
            BeanDescription.Supplier unused,
            ValueSerializer<?> writer) {
        return ValueOrder.needsNoSorting(type.getRawClass()) ? writer : new SortingWriter(writer);
    }

    @Override
    public ValueSerializer<?> modifyMapSerializer(
            SerializationConfig config, MapType type, BeanDescription.Supplier unused, ValueSerializer<?> writer) {
        return ValueOrder.needsNoSorting(type.getRawClass()) ? writer : new SortingWriter(writer);
    }

    @Override
    public ValueSerializer<?> modifyKeySerializer(
            SerializationConfig config, JavaType type, BeanDescription.Supplier unused, ValueSerializer<?> writer) {
        Scalar scalar = scalars.find(type.getRawClass());
        if (scalar != null) {
            return new KeyWriter(scalar.toText());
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

    private static final class KeyWriter extends ValueSerializer<Object> {
        private final Function<Object, String> toText;

        KeyWriter(Function<Object, String> toText) {
            this.toText = toText;
        }

        @Override
        public void serialize(Object key, JsonGenerator out, SerializationContext context) {
            out.writeName(toText.apply(key));
        }
    }

    private static final class SortingWriter extends ValueSerializer<Object> {
        private final ValueSerializer<Object> writer;

        @SuppressWarnings("unchecked") // It gets a collection or map, as before.
        SortingWriter(ValueSerializer<?> writer) {
            this.writer = (ValueSerializer<Object>) writer;
        }

        @Override
        public ValueSerializer<?> createContextual(SerializationContext context, @Nullable BeanProperty field) {
            return new SortingWriter(context.handleSecondaryContextualization(writer, field));
        }

        @Override
        public void serialize(Object value, JsonGenerator out, SerializationContext context) {
            writer.serialize(ValueOrder.toWrite(value), out, context);
        }

        @Override
        public void serializeWithType(
                Object value, JsonGenerator out, SerializationContext context, TypeSerializer types) {
            writer.serializeWithType(ValueOrder.toWrite(value), out, context, types);
        }
    }
}
