// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base.jvm;

import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the state machines that nodes have used in this JVM, without keeping them alive. A second node
 * would apply its log on top of the first one's state. Thread-safe.
 */
public final class UsedMachines {
    private static final ReferenceQueue<Object> COLLECTED = new ReferenceQueue<>();

    /** The first user of each instance. Guarded by itself. */
    private static final Map<Key, String> USERS = new HashMap<>();

    private UsedMachines() {}

    /**
     * Records the use of an instance. An instance without fields has no state, so any number of nodes may use it.
     *
     * @param user describes the node. It is equal for all starts of that node
     * @param mayReopen whether the same user may use it again, because its state is on disk
     * @throws IllegalArgumentException if the instance was used before
     */
    public static void claim(Object machine, String user, boolean mayReopen) {
        String first = tryClaim(machine, user, mayReopen);
        if (first != null) {
            throw new IllegalArgumentException("the factory must create a new state machine at each call, but returned"
                    + " the instance of " + machine.getClass().getName() + " that " + first + " has used");
        }
    }

    /** Like {@link #claim}, but returns the earlier user instead of throwing. Returns null if the use is allowed. */
    public static @Nullable String tryClaim(Object machine, String user, boolean mayReopen) {
        String first;
        synchronized (USERS) {
            for (Reference<?> key = COLLECTED.poll(); key != null; key = COLLECTED.poll()) {
                USERS.remove(key);
            }
            first = USERS.putIfAbsent(new Key(machine), user);
        }
        return first != null && !(mayReopen && first.equals(user)) && hasFields(machine.getClass()) ? first : null;
    }

    /** Passes a claimed instance to another user. */
    public static void reassign(Object machine, String user) {
        synchronized (USERS) {
            USERS.put(new Key(machine), user);
        }
    }

    /** Lets any user claim the instance again. */
    public static void forget(Object machine) {
        synchronized (USERS) {
            USERS.remove(new Key(machine));
        }
    }

    /** Like {@link #claim}, but accepts a used lambda. Tests share one to observe all nodes, or to plant an error. */
    public static void claimForTest(Object machine, String user) {
        if (!machine.getClass().isHidden()) {
            claim(machine, user, false);
        }
    }

    private static boolean hasFields(@Nullable Class<?> type) {
        return type != null
                && (Arrays.stream(type.getDeclaredFields()).anyMatch(field -> !Modifier.isStatic(field.getModifiers()))
                        || hasFields(type.getSuperclass()));
    }

    /** Compares by identity, because two new state machines may be equal. */
    private static final class Key extends WeakReference<Object> {
        private final int hash;

        Key(Object machine) {
            super(machine, COLLECTED);
            this.hash = System.identityHashCode(machine);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            Object machine = get();
            return other == this || (other instanceof Key key && machine != null && key.refersTo(machine));
        }

        @Override
        public int hashCode() {
            return hash;
        }
    }
}
