// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base.jvm;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Passes a member that is not API from an exported class to other packages. The initializer of that class installs it.
 * Thread-safe.
 */
public final class HiddenMember<T> {

    private final Class<?> owner;
    private volatile @Nullable T member;

    /** @param owner the class whose initializer calls {@link #install} */
    public HiddenMember(Class<?> owner) {
        this.owner = owner;
    }

    public void install(T installed) {
        member = installed;
    }

    /** Returns the member. Initializes its owner first, if necessary. */
    public T get() {
        if (member == null) {
            try {
                Class.forName(owner.getName(), true, owner.getClassLoader());
            } catch (ClassNotFoundException impossible) {
                throw new IllegalStateException(impossible);
            }
        }
        return Objects.requireNonNull(member);
    }
}
