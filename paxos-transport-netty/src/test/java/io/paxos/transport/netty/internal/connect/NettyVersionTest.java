// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.connect;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.util.Version;
import io.paxos.transport.netty.NettyTransport;
import io.paxos.transport.netty.client.NettyClientEndpoint;
import io.paxos.transport.netty.client.PaxosClient;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.InvocationTargetException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

class NettyVersionTest {

    @Test
    void recommendedVersionIsTheOneOfTheBuild() {
        assertEquals(
                NettyVersion.TESTED, Version.identify().get("netty-transport").artifactVersion());
    }

    @Test
    void oldJarsCountOnlyInTheCore() {
        assertTrue(NettyVersion.hasOldCore(Map.of("netty-buffer", "4.1.128.Final", "netty-common", "4.2.7.Final")));
        assertFalse(NettyVersion.hasOldCore(Map.of("netty-codec", "4.1.128.Final", "netty-common", "4.2.7.Final")));
        assertFalse(NettyVersion.hasOldCore(Map.of("netty-common", "4.10.0.Final")));
    }

    @Test
    void everyEntryPointNamesTheVersionsAndTheProperty() throws Exception {
        ClassLoader loader = new WithoutNetty42();
        List<Executable> entryPoints = List.of(
                () -> loader.loadClass(NettyTransport.class.getName())
                        .getMethod("builder")
                        .invoke(null),
                () -> loader.loadClass(PaxosClient.class.getName())
                        .getMethod("builder")
                        .invoke(null),
                () -> loader.loadClass(NettyClientEndpoint.class.getName())
                        .getMethod("on", String.class, int.class)
                        .invoke(null, "127.0.0.1", 0));
        for (Executable entryPoint : entryPoints) {
            Throwable cause =
                    assertThrows(InvocationTargetException.class, entryPoint).getCause();
            String message =
                    assertInstanceOf(IllegalStateException.class, cause).getMessage();
            assertTrue(
                    message.matches(".*needs a recent Netty 4.2.* but found 4.*Maven property netty.version.*"),
                    message);
        }
    }

    /** Loads this module again, and hides the classes for I/O handlers, which Netty 4.1 lacks. */
    private static final class WithoutNetty42 extends ClassLoader {
        WithoutNetty42() {
            super(NettyVersionTest.class.getClassLoader());
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (name.endsWith("IoHandler") || name.endsWith("IoEventLoopGroup")) {
                throw new ClassNotFoundException(name);
            }
            if (!name.startsWith("io.paxos.transport.netty.")) {
                return super.loadClass(name, resolve);
            }
            Class<?> loaded = findLoadedClass(name);
            if (loaded != null) {
                return loaded;
            }
            try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
                byte[] bytes = in.readAllBytes();
                return defineClass(name, bytes, 0, bytes.length);
            } catch (IOException unreadable) {
                throw new ClassNotFoundException(name, unreadable);
            }
        }
    }
}
