// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.json;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.databind.PropertyName;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.introspect.AccessorNamingStrategy;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.AnnotatedMethod;
import com.fasterxml.jackson.databind.introspect.AnnotatedParameter;
import com.fasterxml.jackson.databind.introspect.DefaultAccessorNamingStrategy;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.fasterxml.jackson.databind.introspect.VisibilityChecker;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import java.lang.annotation.Annotation;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Applies the {@link AnnotationRules} in Jackson 2. */
@SuppressWarnings("serial") // No mapper is ever serialized.
final class Jackson2Introspector extends JacksonAnnotationIntrospector {
    private final Scalars scalars;

    Jackson2Introspector(Scalars scalars) {
        this.scalars = scalars;
    }

    @Override
    protected <A extends Annotation> @Nullable A _findAnnotation(Annotated element, Class<A> wanted) {
        A declared = element.getAnnotation(wanted);
        // A serializer without a deserializer only formats a scalar for other programs.
        boolean onlyFormats = declared instanceof JsonSerialize
                && !element.hasAnnotation(JsonDeserialize.class)
                && scalars.find(element.getRawType()) != null;
        return onlyFormats
                ? null
                : AnnotationRules.effective(element.getAnnotated(), element.getRawType(), wanted, declared);
    }

    @Override
    public JsonProperty.@Nullable Access findPropertyAccess(Annotated element) {
        return null;
    }

    @Override
    public VisibilityChecker<?> findAutoDetectVisibility(AnnotatedClass type, VisibilityChecker<?> checker) {
        return AnnotationRules.usesFields(type.getRawType(), Annotated.class.getModule())
                ? checker.withGetterVisibility(Visibility.NONE)
                        .withIsGetterVisibility(Visibility.NONE)
                        .withSetterVisibility(Visibility.NONE)
                : checker;
    }

    @Override
    public @Nullable List<NamedType> findSubtypes(Annotated element) {
        if (!(element.getAnnotated() instanceof Class<?> type)
                || (element.hasAnnotation(JsonSubTypes.class) && !AnnotationRules.getsKindField(type))) {
            return super.findSubtypes(element);
        }
        boolean isNamedHere = AnnotationRules.getsKindField(type);
        return AnnotationRules.kindsOf(type).stream()
                .map(kind -> new NamedType(kind, isNamedHere ? AnnotationRules.kindNameOf(kind) : null))
                .toList();
    }

    @Override
    public List<PropertyName> findPropertyAliases(Annotated element) {
        List<PropertyName> aliases =
                new ArrayList<>(Objects.requireNonNullElse(super.findPropertyAliases(element), List.of()));
        if (element instanceof AnnotatedMember member) {
            int index = member instanceof AnnotatedParameter parameter ? parameter.getIndex() : 0;
            FieldNaming.unchangedName(member.getMember(), index)
                    .ifPresent(name -> aliases.add(PropertyName.construct(name)));
        }
        return aliases;
    }

    @Override
    public @Nullable Object findNamingStrategy(AnnotatedClass type) {
        Object own = super.findNamingStrategy(type);
        return own != null ? own : FieldNaming.strategyOf(type.getRawType(), PropertyNamingStrategies.class);
    }

    /** Jackson 3 knows these names without a module. */
    @Override
    public @Nullable String findImplicitPropertyName(AnnotatedMember member) {
        String declared = super.findImplicitPropertyName(member);
        return declared == null && member instanceof AnnotatedParameter parameter
                ? AnnotationRules.parameterName(parameter.getMember(), parameter.getIndex())
                : declared;
    }

    /** Reads a record only through the accessors of its components. Jackson would prefer a method {@code getX}. */
    static final class RecordAccessors extends DefaultAccessorNamingStrategy.Provider {
        @Override
        public AccessorNamingStrategy forRecord(MapperConfig<?> config, AnnotatedClass type) {
            List<String> components = ValueShape.componentNamesOf(type.getRawType());
            return new DefaultAccessorNamingStrategy(config, type, null, null, null, null) {
                @Override
                public @Nullable String findNameForRegularGetter(AnnotatedMethod method, String name) {
                    return components.contains(name) ? name : null;
                }
            };
        }
    }
}
