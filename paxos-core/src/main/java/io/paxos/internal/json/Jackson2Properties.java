// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.json;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.jsonFormatVisitors.JsonFormatVisitorWrapper;
import com.fasterxml.jackson.databind.jsonFormatVisitors.JsonObjectFormatVisitor;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Asks Jackson 2 for the fields that it writes. */
final class Jackson2Properties extends JsonFormatVisitorWrapper.Base {
    private final List<Jackson.Property> found = new ArrayList<>();
    private boolean isObject;

    private Jackson2Properties() {}

    static @Nullable List<Jackson.Property> of(ObjectMapper mapper, Class<?> type) {
        var visitor = new Jackson2Properties();
        try {
            mapper.acceptJsonFormatVisitor(type, visitor);
        } catch (JsonMappingException unsupported) {
            return null;
        }
        return visitor.isObject ? visitor.found : null;
    }

    @Override
    public JsonObjectFormatVisitor expectObjectFormat(JavaType type) {
        isObject = true;
        return new JsonObjectFormatVisitor.Base(getProvider()) {
            @Override
            public void property(BeanProperty property) {
                optionalProperty(property);
            }

            @Override
            public void optionalProperty(BeanProperty property) {
                found.add(Jackson.Property.of(
                        property.getName(),
                        property.getAnnotation(JsonAlias.class),
                        property.getMember().getAnnotated()));
            }
        };
    }
}
