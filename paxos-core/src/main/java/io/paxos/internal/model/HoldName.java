// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.model;

import static io.paxos.internal.base.Checks.checkArgument;

import java.util.regex.Pattern;

/**
 * The name of a reader for which a node retains its log.
 *
 * @param text 1 to 64 ASCII letters, digits, dots, hyphens and underscores
 */
public record HoldName(String text) implements Comparable<HoldName> {
    private static final Pattern FORMAT = Pattern.compile("[A-Za-z0-9._-]{1,64}");

    public HoldName {
        checkArgument(
                FORMAT.matcher(text).matches(),
                "hold name: use 1 to 64 ASCII letters, digits, dots, hyphens and underscores");
    }

    @Override
    public int compareTo(HoldName other) {
        return text.compareTo(other.text);
    }

    @Override
    public String toString() {
        return text;
    }
}
