// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.ReadTimedOutException;
import java.net.URL;
import java.net.URLClassLoader;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;

class ApiAccessTest {

    /** A remote client's joint read creates this exception. */
    @Test
    void aProcessWithoutANodeCanCreateExceptions() throws Exception {
        URL[] path = {locationOf(ApiAccess.class), locationOf(Logger.class)};
        try (var fresh = new URLClassLoader(path, ClassLoader.getPlatformClassLoader())) {
            Class<?> access = fresh.loadClass(ApiAccess.class.getName());

            Object created = access.getMethod("readTimedOut", String.class)
                    .invoke(access.getMethod("api").invoke(null), "too late");

            assertEquals(ReadTimedOutException.class.getName() + ": too late", created.toString());
        }
    }

    private static URL locationOf(Class<?> type) {
        return type.getProtectionDomain().getCodeSource().getLocation();
    }
}
