// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.explore;

import io.paxos.internal.model.Value;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Serializes all fields that are reachable from an object of the core. Collections keep their order, and a repeated
 * object becomes a reference to its first visit. Unknown types are rejected.
 *
 * <p>Objects with equal bytes behave the same in {@link ReplicaModel}, although the bytes omit the following state:
 *
 * <ul>
 *   <li>Random generators, whose state cannot be read. The nonce of an attempt is included, so equal bytes imply the
 *       same number of draws. The nonce of a finished catch-up is omitted, so it can recur and match an old answer.
 *       This only adds behaviours.
 *   <li>A candidate's election deadline and backoff. The model advances time in steps that exceed every timeout.
 *   <li>The bytes received while a page is awaited, which grow with each duplicate. They matter only if a link reports
 *       a backlog, and no link of the model does.
 * </ul>
 */
final class StateBytes {
    /** The qualified names of the omitted fields. */
    static final Set<String> LEFT_OUT = Set.of(
            "io.paxos.internal.protocol.learner.CatchUp.otherBytes",
            "io.paxos.internal.protocol.Election.dueMillis",
            "io.paxos.internal.protocol.Election.failuresSeen",
            "io.paxos.internal.protocol.proposer.Proposer.failures",
            "io.paxos.internal.protocol.ElectionBackoff.failures");

    private static final Map<Class<?>, Field[]> FIELDS = new HashMap<>();

    private final IdentityHashMap<Object, Integer> visited = new IdentityHashMap<>();
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream(1024);
    private final DataOutputStream out = new DataOutputStream(bytes);

    private StateBytes() {}

    static byte[] of(Object... objects) {
        StateBytes state = new StateBytes();
        try {
            for (Object object : objects) {
                state.write(object);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
        return state.bytes.toByteArray();
    }

    /** Follows a path of fields and returns the number at its end, or 0 if the path meets null. */
    static long number(Object object, String... fields) {
        try {
            Object at = object;
            for (String name : fields) {
                if (at == null) {
                    return 0;
                }
                Field field = at.getClass().getDeclaredField(name);
                field.setAccessible(true);
                at = field.get(at);
            }
            return (Long) at;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    private void write(Object object) throws IOException, IllegalAccessException {
        if (object == null || object instanceof SplittableRandom) {
            out.writeByte(0);
        } else if (object instanceof Long number) {
            out.writeByte(1);
            out.writeLong(number);
        } else if (object instanceof Integer number) {
            out.writeByte(2);
            out.writeInt(number);
        } else if (object instanceof Boolean flag) {
            out.writeByte(flag ? 3 : 4);
        } else if (object instanceof Enum<?> constant) {
            out.writeByte(5);
            out.writeUTF(constant.name());
        } else if (object instanceof Value value) {
            out.writeByte(6);
            out.writeInt(value.length());
            out.write(value.bytes());
        } else if (object instanceof String text) {
            out.writeByte(7);
            out.writeUTF(text);
        } else if (object instanceof byte[] array) {
            out.writeByte(8);
            out.writeInt(array.length);
            out.write(array);
        } else if (object instanceof long[] array) {
            out.writeByte(13);
            out.writeInt(array.length);
            for (long each : array) {
                out.writeLong(each);
            }
        } else if (object instanceof Collection<?> collection) {
            out.writeByte(9);
            out.writeInt(collection.size());
            for (Object each : collection) {
                write(each);
            }
        } else if (object instanceof Map<?, ?> map) {
            out.writeByte(10);
            out.writeInt(map.size());
            for (Map.Entry<?, ?> each : map.entrySet()) {
                write(each.getKey());
                write(each.getValue());
            }
        } else {
            writeFields(object);
        }
    }

    private void writeFields(Object object) throws IOException, IllegalAccessException {
        Class<?> type = object.getClass();
        if (!type.getName().startsWith("io.paxos.")) {
            throw new IllegalStateException("no bytes for a " + type);
        }
        boolean isValue = object instanceof Record;
        Integer known = isValue ? null : visited.get(object);
        if (known != null) {
            out.writeByte(11);
            out.writeShort(known);
            return;
        }
        if (!isValue) {
            visited.put(object, visited.size());
        }
        out.writeByte(12);
        out.writeInt(type.getName().hashCode());
        for (Field field : fieldsOf(type)) {
            write(field.get(object));
        }
    }

    private static Field[] fieldsOf(Class<?> type) {
        Field[] known = FIELDS.get(type);
        if (known != null) {
            return known;
        }
        List<Field> found = new ArrayList<>();
        for (Class<?> at = type; at != null && at != Object.class && at != Record.class; at = at.getSuperclass()) {
            for (Field field : at.getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers())
                        && !LEFT_OUT.contains(at.getName() + "." + field.getName())) {
                    field.setAccessible(true);
                    found.add(field);
                }
            }
        }
        Field[] fields = found.toArray(Field[]::new);
        FIELDS.put(type, fields);
        return fields;
    }
}
