// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.json;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.deser.ValueInstantiator;
import tools.jackson.databind.deser.ValueInstantiators;
import tools.jackson.databind.deser.std.StdValueInstantiator;
import tools.jackson.databind.introspect.AnnotatedConstructor;
import tools.jackson.databind.util.ClassUtil;

/**
 * Prepares the call of each constructor once. Jackson 3 adapts its method handle again for every object, which takes a
 * quarter of the time to read a small record.
 */
final class Jackson3Constructors extends ValueInstantiators.Base {

    @Override
    public ValueInstantiator modifyValueInstantiator(
            DeserializationConfig config, BeanDescription.Supplier unused, ValueInstantiator usual) {
        if (usual.getClass() != StdValueInstantiator.class
                || !(usual.getWithArgsCreator() instanceof AnnotatedConstructor constructor)) {
            return usual;
        }
        try {
            return new PreparedInstantiator((StdValueInstantiator) usual, handleOf(constructor.getAnnotated()));
        } catch (IllegalAccessException onlyForJackson) {
            return usual;
        }
    }

    private static MethodHandle handleOf(Constructor<?> constructor) throws IllegalAccessException {
        return MethodHandles.publicLookup()
                .unreflectConstructor(constructor)
                .asFixedArity()
                .asSpreader(Object[].class, constructor.getParameterCount())
                .asType(MethodType.methodType(Object.class, Object[].class));
    }

    private static final class PreparedInstantiator extends StdValueInstantiator {
        private final MethodHandle constructor;

        PreparedInstantiator(StdValueInstantiator usual, MethodHandle constructor) {
            super(usual);
            this.constructor = constructor;
        }

        @Override
        public Object createFromObjectWith(DeserializationContext context, @Nullable Object[] arguments) {
            try {
                return (Object) constructor.invokeExact(arguments);
            } catch (Exception refused) {
                return context.handleInstantiationProblem(_valueClass, arguments, rewrapCtorProblem(context, refused));
            } catch (Throwable error) {
                throw ClassUtil.sneakyThrow(error);
            }
        }
    }
}
