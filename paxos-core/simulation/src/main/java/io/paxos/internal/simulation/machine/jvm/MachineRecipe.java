// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.machine.jvm;

import io.paxos.StateMachine;
import io.paxos.internal.simulation.machine.jvm.ConstantPool.MethodName;
import java.io.IOException;
import java.io.Serializable;
import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A call that creates an object, in a form that can be sent to another JVM. In that JVM, it replaces the user's
 * supplier of state machines.
 *
 * <p>An ordinary lambda is not serializable, and Java does not reveal which method implements it. {@link #candidates}
 * therefore lists the lambdas of the declaring class that have a matching signature. The caller picks one whose state
 * machine behaves like the supplier's.
 *
 * @param target the constructor or method
 * @param arguments serializable values or nested recipes; the receiver of an instance method comes first
 */
record MachineRecipe(MethodName target, List<@Nullable Object> arguments) implements Serializable {

    private static final String CONSTRUCTOR = "<init>";

    /** Lists the calls that may be equivalent to the supplier, which creates instances of the given class. */
    static List<MachineRecipe> candidates(Supplier<?> supplier, Class<?> machineClass) {
        boolean isSerializable = supplier instanceof Serializable;
        if (supplier.getClass().isHidden() && !isSerializable) {
            return matchingLambdas(supplier, machineClass);
        }
        MethodName get = new MethodName(Supplier.class.getName(), "get", "()Ljava/lang/Object;");
        Object receiver = isSerializable ? supplier : constructorOf(supplier.getClass());
        return List.of(new MachineRecipe(get, List.of(receiver)));
    }

    private static List<MachineRecipe> matchingLambdas(Supplier<?> supplier, Class<?> machineClass) {
        ClassLoader loader = supplier.getClass().getClassLoader();
        String declaringClass = supplier.getClass().getName().replaceFirst("\\$\\$Lambda.*", "");
        try {
            List<@Nullable Object> captured = new ArrayList<>();
            for (Field field : supplier.getClass().getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers())) {
                    captured.add(portableValue(field, supplier));
                }
            }
            return new ConstantPool(ConstantPool.readClassFile(loader, declaringClass))
                    .methodHandles().stream()
                            .filter(method -> canReturn(method, machineClass, loader))
                            .map(method -> new MachineRecipe(method, captured))
                            .toList();
        } catch (IOException | ReflectiveOperationException | RuntimeException inaccessible) {
            return List.of(); // the caller can still try the constructor
        }
    }

    private static boolean canReturn(MethodName method, Class<?> machineClass, ClassLoader loader) {
        if (method.name().equals(CONSTRUCTOR)) {
            return method.owner().equals(machineClass.getName());
        }
        if (!method.descriptor().startsWith("(")) {
            return false; // this handle refers to a record's field, not to a method
        }
        Class<?> returnType = MethodType.fromMethodDescriptorString(method.descriptor(), loader)
                .returnType();
        return StateMachine.class.isAssignableFrom(returnType) && returnType.isAssignableFrom(machineClass);
    }

    /** Returns the value of a field if it is serializable, or else a recipe for a similar object. */
    private static @Nullable Object portableValue(Field field, Object owner) throws ReflectiveOperationException {
        field.setAccessible(true);
        Object value = field.get(owner);
        if (value == null || value instanceof Serializable) {
            return value;
        }
        Class<?> type = value.getClass();
        if (!type.isRecord()) {
            return constructorOf(type);
        }
        MethodType constructor = MethodType.methodType(void.class);
        List<@Nullable Object> components = new ArrayList<>();
        for (RecordComponent component : type.getRecordComponents()) {
            constructor = constructor.appendParameterTypes(component.getType());
            components.add(portableValue(type.getDeclaredField(component.getName()), value));
        }
        return new MachineRecipe(
                new MethodName(type.getName(), CONSTRUCTOR, constructor.toMethodDescriptorString()), components);
    }

    static MachineRecipe constructorOf(Class<?> type) {
        return new MachineRecipe(new MethodName(type.getName(), CONSTRUCTOR, "()V"), List.of());
    }

    /** Makes the call. If the arguments do not match the target's parameters, throws without calling the target. */
    Object create(ClassLoader loader) throws ReflectiveOperationException {
        List<@Nullable Object> values = new ArrayList<>();
        for (Object argument : arguments) {
            values.add(argument instanceof MachineRecipe nested ? nested.create(loader) : argument);
        }
        Class<?> owner = Class.forName(target.owner(), false, loader);
        Class<?>[] parameters = MethodType.fromMethodDescriptorString(target.descriptor(), loader)
                .parameterArray();
        if (target.name().equals(CONSTRUCTOR)) {
            Constructor<?> constructor = owner.getDeclaredConstructor(parameters);
            constructor.setAccessible(true);
            return constructor.newInstance(values.toArray());
        }
        Method method = owner.getDeclaredMethod(target.name(), parameters);
        method.setAccessible(true);
        Object receiver = Modifier.isStatic(method.getModifiers()) ? null : values.remove(0);
        return method.invoke(receiver, values.toArray());
    }
}
