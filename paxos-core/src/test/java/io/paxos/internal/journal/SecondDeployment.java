// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import io.paxos.internal.storage.FileStorage;
import java.net.URL;
import java.net.URLClassLoader;

/** Loads the library a second time, as an application server does. It can hide a package of the Java runtime. */
final class SecondDeployment extends URLClassLoader {

    private final String hiddenPackage;

    SecondDeployment(String hiddenPackage) {
        super(new URL[] {FileStorage.class.getProtectionDomain().getCodeSource().getLocation()}, null);
        this.hiddenPackage = hiddenPackage;
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (name.startsWith(hiddenPackage)) {
            throw new ClassNotFoundException(name);
        }
        return name.startsWith("io.paxos.") ? super.loadClass(name, resolve) : Class.forName(name);
    }
}
