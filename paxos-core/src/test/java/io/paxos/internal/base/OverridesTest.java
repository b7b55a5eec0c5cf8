// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.util.Iterator;
import org.junit.jupiter.api.Test;

class OverridesTest {
    public static class Absent {}

    public static class Plain implements Iterator<String> {
        @Override
        public boolean hasNext() {
            return true;
        }

        @Override
        public String next() {
            return "";
        }
    }

    public static class Removing extends Plain {
        @Override
        public void remove() {}
    }

    public static class WithOptionalDependency extends Plain {
        public void bindTo(Absent registry) {}
    }

    /** Defines {@link WithOptionalDependency} itself, and hides {@link Absent}. */
    private static final class WithoutAbsent extends ClassLoader {
        WithoutAbsent() {
            super(OverridesTest.class.getClassLoader());
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (name.equals(Absent.class.getName())) {
                throw new ClassNotFoundException(name);
            }
            if (!name.equals(WithOptionalDependency.class.getName())) {
                return super.loadClass(name, resolve);
            }
            try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
                byte[] code = in.readAllBytes();
                return defineClass(name, code, 0, code.length);
            } catch (IOException unreadable) {
                throw new ClassNotFoundException(name, unreadable);
            }
        }
    }

    private static boolean mayOverrideRemove(Object iterator) {
        return Overrides.mayOverride((Iterator<?>) iterator, Iterator.class, "remove");
    }

    @Test
    void onlyAnInheritedDefaultIsCertain() {
        assertFalse(mayOverrideRemove(new Plain()));
        assertTrue(mayOverrideRemove(new Removing()));
        assertTrue(mayOverrideRemove(new Removing() {}));
    }

    @Test
    void anAbsentOptionalDependencyIsNoError() throws ReflectiveOperationException {
        Class<?> incomplete = new WithoutAbsent().loadClass(WithOptionalDependency.class.getName());

        assertTrue(mayOverrideRemove(incomplete.getConstructor().newInstance()));
    }
}
