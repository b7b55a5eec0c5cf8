// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.paxos.internal.base.PlainText;
import io.paxos.internal.base.Sha256;
import io.paxos.transport.netty.internal.tls.ClusterSecret;
import java.security.MessageDigest;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The secret that a change needs. Keeps only a hash, and compares it in constant time. */
final class AdminSecret {

    private static final Pattern VALID = Pattern.compile("[!-~]{16,1024}");

    /** Spring and Kubernetes pass on a reference to a missing variable as text, which is no secret. */
    private static final Pattern PLACEHOLDER = Pattern.compile("\\$[{(][\\w.:-]++[})]|^\\$[A-Z_]++$|^%[A-Z_]++%$");

    private static final Pattern BEARER = Pattern.compile("(?i)Bearer ++(.*)");

    private final byte[] hash;

    /** Ignores the white space and the byte order mark that a file may have around the secret. */
    AdminSecret(@Nullable String text) {
        if (text == null || PLACEHOLDER.matcher(text).find()) {
            throw new IllegalArgumentException("secret: it is null or an unresolved placeholder; set its variable");
        }
        if (ClusterSecret.appearsIn(text)) {
            throw new IllegalArgumentException("secret: this is the cluster's secret or its public part, but the admin"
                    + " secret must be another value; create one with `openssl rand -hex 16`");
        }
        String secret = PlainText.trim(text);
        if (!VALID.matcher(secret).matches()) {
            throw new IllegalArgumentException("secret: must be 16 to 1,024 printable ASCII characters without spaces,"
                    + " but has " + secret.length() + " characters; create one with `openssl rand -hex 16`");
        }
        this.hash = hashOf(secret);
    }

    /** Checks the value of an {@code Authorization} header. */
    boolean isIn(String authorization) {
        Matcher bearer = BEARER.matcher(authorization);
        return bearer.matches() && MessageDigest.isEqual(hash, hashOf(bearer.group(1)));
    }

    private static byte[] hashOf(String secret) {
        return Sha256.of(secret.getBytes(UTF_8));
    }
}
