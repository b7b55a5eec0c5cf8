// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.json;

import com.fasterxml.jackson.annotation.JsonAlias;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.jsonFormatVisitors.JsonFormatVisitorWrapper;
import tools.jackson.databind.jsonFormatVisitors.JsonObjectFormatVisitor;

/** Asks Jackson 3 for the fields that it writes. */
final class Jackson3Properties extends JsonFormatVisitorWrapper.Base {
    private final List<Jackson.Property> found = new ArrayList<>();
    private boolean isObject;

    private Jackson3Properties() {}

    static @Nullable List<Jackson.Property> of(ObjectMapper mapper, Class<?> type) {
        var visitor = new Jackson3Properties();
        mapper.acceptJsonFormatVisitor(type, visitor);
        return visitor.isObject ? visitor.found : null;
    }

    @Override
    public JsonObjectFormatVisitor expectObjectFormat(JavaType type) {
        isObject = true;
        return new JsonObjectFormatVisitor.Base(getContext()) {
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
