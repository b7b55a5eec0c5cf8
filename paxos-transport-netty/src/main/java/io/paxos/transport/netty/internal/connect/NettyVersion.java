// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.connect;

import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.util.Version;
import io.paxos.internal.base.jvm.OldestVersions;
import io.paxos.internal.base.log.Loggers;
import java.lang.module.ModuleDescriptor;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Checks the Netty that the application supplies, before any other class needs it. The dependency management of a
 * framework such as Spring Boot 3 can replace some or all of Netty's jars by older ones.
 */
public final class NettyVersion {
    private static final Logger LOG = Loggers.of(NettyVersion.class);

    /** The version that this library is built and tested with. */
    static final String TESTED = "4.2.22.Final";

    private static final String REMEDY = "set the Maven property netty.version to " + TESTED
            + " (Spring Boot), or import io.netty:netty-bom:" + TESTED + " before any other BOM";

    /** For each jar, a class that it has in all versions. */
    private static final Map<String, String> CLASSES = Map.of(
            "netty-common", "io.netty.util.Version",
            "netty-buffer", "io.netty.buffer.ByteBuf",
            "netty-transport", "io.netty.channel.Channel",
            "netty-resolver", "io.netty.resolver.AddressResolver",
            "netty-codec", "io.netty.handler.codec.DecoderException",
            "netty-handler", "io.netty.handler.ssl.SslHandler");

    /** Only the admin port needs the jar of this class. */
    private static final String HTTP_CLASS = "io.netty.handler.codec.http.HttpRequestDecoder";

    /** These jars use each other's internals. The others also work in version 4.1. */
    private static final Set<String> CORE = Set.of("netty-common", "netty-buffer", "netty-transport");

    private static final @Nullable String REFUSAL = check();

    private NettyVersion() {}

    /**
     * Checks that this Netty, and the SLF4J that the transport logs with, can work.
     *
     * @throws IllegalStateException with the versions and the remedy
     */
    public static void require() {
        OldestVersions.requireSlf4j();
        if (REFUSAL != null) {
            throw new IllegalStateException(REFUSAL);
        }
    }

    /** Like {@link #require}, but also needs the clock of event loops, which the first release of Netty 4.2 lacks. */
    public static void requireWithTicker() {
        require();
        try {
            load("io.netty.util.concurrent.EventExecutor").getMethod("ticker");
        } catch (ReflectiveOperationException missing) {
            throw new IllegalStateException(refusal(loadedVersions()), missing);
        }
    }

    /** Like {@link #require}, but also needs Netty's codec for HTTP. */
    public static void requireWithHttp() {
        require();
        try {
            load(HTTP_CLASS);
        } catch (ClassNotFoundException | LinkageError missing) {
            throw new IllegalStateException(
                    "the admin port needs io.netty:netty-codec-http in the version of the other Netty jars, such as "
                            + TESTED + "; add that dependency",
                    missing);
        }
    }

    private static @Nullable String check() {
        Map<String, String> versions = loadedVersions();
        try {
            for (String name : new TreeSet<>(CLASSES.values())) {
                load(name);
            }
            load("io.netty.channel.nio.NioIoHandler");
            if (isMixed(versions)) {
                useBuffers();
            }
        } catch (ReflectiveOperationException | LinkageError missing) {
            return refusal(versions) + " (" + missing + ")";
        }
        if (hasOldCore(versions)) {
            return refusal(versions);
        }
        if (isMixed(versions)) {
            LOG.warn("the class path has mixed Netty versions: {}; {}", versions, REMEDY);
        }
        return null;
    }

    private static Map<String, String> loadedVersions() {
        Map<String, String> versions = new TreeMap<>();
        CLASSES.forEach((jar, name) -> versionOf(name).ifPresent(version -> versions.put(jar, version)));
        versionOf(HTTP_CLASS).ifPresent(version -> versions.put("netty-codec-http", version));
        return versions;
    }

    private static Class<?> load(String name) throws ClassNotFoundException {
        return Class.forName(name, false, NettyVersion.class.getClassLoader());
    }

    /**
     * Asks the jar that really supplies the class. Netty's own list of versions also has the entries of relocated
     * copies inside other libraries, so it must not cause a refusal.
     */
    private static Optional<String> versionOf(String className) {
        Class<?> type;
        try {
            type = load(className);
        } catch (ClassNotFoundException | LinkageError missing) {
            return Optional.empty();
        }
        ModuleDescriptor module = type.getModule().getDescriptor();
        if (module != null) {
            return module.name().startsWith("io.netty.") ? module.rawVersion() : Optional.empty();
        }
        String title = type.getPackage().getImplementationTitle();
        return title != null && title.startsWith("Netty")
                ? Optional.ofNullable(type.getPackage().getImplementationVersion())
                : Optional.empty();
    }

    /** Returns the versions that a merged jar declares. */
    private static Map<String, String> declaredVersions() {
        Map<String, String> versions = new TreeMap<>();
        try {
            Version.identify(NettyVersion.class.getClassLoader())
                    .forEach((jar, version) -> versions.put(jar, version.artifactVersion()));
        } catch (LinkageError noNetty) {
            return Map.of();
        }
        return Collections.unmodifiableMap(versions);
    }

    /** Fails here, and not later on an event loop, if the buffers do not fit the common jar. */
    private static void useBuffers() {
        Unpooled.directBuffer(1).release();
        PooledByteBufAllocator.DEFAULT.directBuffer(1).release();
    }

    private static boolean isMixed(Map<String, String> versions) {
        return Set.copyOf(versions.values()).size() > 1;
    }

    static boolean hasOldCore(Map<String, String> versions) {
        return CORE.stream().anyMatch(jar -> versions.getOrDefault(jar, TESTED).matches("4\\.[01]\\..*"));
    }

    private static String refusal(Map<String, String> loaded) {
        Map<String, String> versions = loaded.isEmpty() ? declaredVersions() : loaded;
        String found = versions.isEmpty()
                ? "an unknown version"
                : isMixed(versions)
                        ? versions.toString()
                        : versions.values().iterator().next();
        return "this library needs a recent Netty 4.2, such as " + TESTED + ", but found " + found + "; " + REMEDY;
    }
}
