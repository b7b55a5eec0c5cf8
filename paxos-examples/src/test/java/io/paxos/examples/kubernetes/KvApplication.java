// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kubernetes;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.build.PlantedBug;
import io.paxos.examples.kv.ClassArchive;
import io.paxos.examples.kv.RespSocket;
import io.paxos.examples.kv.Tools;
import io.paxos.examples.kv.store.KvStateMachine;
import io.paxos.transport.netty.internal.tls.CaTrust;
import io.paxos.transport.netty.internal.tls.SecretSource;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.OptionalLong;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisClientConfig;
import redis.clients.jedis.exceptions.JedisException;

/** The key-value server of {@code docs/kubernetes.yaml}. */
final class KvApplication implements Application {
    private static final String DECODING = "KvCommand command = KvCommand.decode(entry.command());";
    private static final PlantedBug BUG = new PlantedBug(
            KvStateMachine.class,
            DECODING,
            "if (new String(entry.command()).contains(\"" + POISON + "\")) throw new IllegalStateException(\"a bug\");"
                    + DECODING);

    private final Path home;

    /** Created at the first write, when the secret exists. */
    private @Nullable JedisClientConfig tls;

    KvApplication(Path home) {
        this.home = home;
    }

    @Override
    public Names names() {
        return new Names("kv", 1, "paxos-kv", "paxos-kv", "kv", "PAXOS_KV_CLUSTER");
    }

    @Override
    public void buildImage(Path root, boolean hasBug) throws IOException {
        Path directory = Path.of(root + ClassArchive.DIRECTORY);
        if (hasBug) {
            Path classes = Files.createDirectory(home.resolve("bug"));
            BUG.compile(classes);
            Tools.runJdkTool("jar", "-uf", directory + "/paxos-kv.jar", "-C", classes.toString(), "io");
        } else {
            var build = new Sandbox("build");
            Tools.must(build.commandFor(root, "0:0", List.of(), List.of("sh", "-c", ClassArchive.creation()))
                    .toArray(String[]::new));
            build.unplug();
        }
    }

    @Override
    public OptionalLong increment(String address, String counter) {
        try (Jedis client = new Jedis(address, 7001, tls())) {
            client.auth(
                    "admin", Files.readString(home.resolve("admin.password")).strip());
            return OptionalLong.of(client.incr(counter));
        } catch (JedisException refusedOrUnknown) {
            return OptionalLong.empty();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private synchronized JedisClientConfig tls() throws IOException {
        if (tls == null) {
            tls = withTls();
        }
        return tls;
    }

    @SuppressWarnings("deprecation") // SslOptions accepts a trust store only as a file
    private JedisClientConfig withTls() throws IOException {
        try {
            var cas = SecretSource.ofFile(home.resolve("cluster.secret")).read().cas();
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[] {CaTrust.newPkixTrust(cas)}, null);
            return DefaultJedisClientConfig.builder()
                    .serverDefaultProtocol()
                    .timeoutMillis(5_000)
                    .ssl(true)
                    .sslSocketFactory(context.getSocketFactory())
                    .build();
        } catch (GeneralSecurityException unusable) {
            throw new IOException(unusable);
        }
    }

    @Override
    public void check(RunningPod pod) throws IOException {
        try (var withoutLogin = new RespSocket(InetAddress.getByName(pod.sandbox.address()), 7001)) {
            assertTrue(withoutLogin.ask("FLUSHALL").startsWith("-NOAUTH"));
        }
        Path process = Path.of("/proc/" + pod.jvm().orElseThrow().pid());
        assertTrue(
                Files.readString(process.resolve("maps")).contains(ClassArchive.FILE), "the class archive is unused");
        assertFalse(pod.log().contains("matches no option"), pod.log());
        assertTrue(pod.log().contains("member sockets use epoll"), pod.log());
    }
}
