// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The client and the endpoint share only the package {@code wire}, which depends on neither. */
class ClientLayersTest {
    private static final Path SOURCES = Path.of("src/main/java/io/paxos/transport/netty");

    @Test
    void wireUsesNeitherTheClientNorTheEndpoint() throws IOException {
        assertEquals(List.of(), filesThatMention("client/wire", "netty[.]client[.](?!wire)"));
    }

    @Test
    void endpointDoesNotUseTheClient() throws IOException {
        assertEquals(List.of(), filesThatMention("client/endpoint", "netty[.]client[.](?!wire|endpoint)"));
    }

    @Test
    void onlyThePublicEndpointAndItsBuilderUseTheEndpointPackage() throws IOException {
        assertEquals(
                List.of("NettyClientEndpoint.java", "NettyClientEndpointBuilder.java"),
                filesThatMention("client", "netty[.]client[.]endpoint"));
    }

    @Test
    void transportBetweenMembersUsesNoClientPackage() throws IOException {
        for (String directory : List.of(".", "connect", "guard", "tls")) {
            assertEquals(List.of(), filesThatMention(directory, "import .*netty[.]client[.]"));
        }
    }

    @Test
    void onlyThePackageTlsReadsCertificatesAndKeys() throws IOException {
        for (String directory : List.of(".", "connect", "guard", "client", "client/wire", "client/endpoint")) {
            assertEquals(List.of(), filesThatMention(directory, "SslContextBuilder|CertificateFactory|KeyFactory"));
        }
    }

    private static List<String> filesThatMention(String directory, String regex) throws IOException {
        Pattern pattern = Pattern.compile(regex);
        List<String> names = new ArrayList<>();
        try (Stream<Path> files = Files.list(SOURCES.resolve(directory))) {
            for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                if (pattern.matcher(Files.readString(file)).find()) {
                    names.add(file.getFileName().toString());
                }
            }
        }
        return names;
    }
}
