// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base.jvm;

import static io.paxos.internal.base.Checks.checkState;

import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.regex.Pattern;
import org.slf4j.Logger;

/**
 * Refuses a dependency that is older than the oldest tested version. An application's build selects the versions, and
 * only rare paths may need a newer one. Without this check, such a path would stop a node long after its start.
 */
public final class OldestVersions {
    public static final String SLF4J = "1.7.0";
    public static final String MICROMETER = "1.5.0";
    public static final String OPENTELEMETRY = "1.0.0";
    public static final String ROCKSDB = "9.7.3";
    public static final String SQLITE = "3.45.3";
    public static final String JACKSON = "2.15.0";

    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,9}");

    /** The methods of a logger take a variable number of arguments since version 1.7.0. */
    private static final boolean HAS_SLF4J =
            Arrays.stream(Logger.class.getMethods()).anyMatch(Method::isVarArgs);

    private OldestVersions() {}

    /** Throws an {@link IllegalStateException} if the SLF4J of the application is too old. */
    public static void requireSlf4j() {
        checkState(HAS_SLF4J, refusal("org.slf4j:slf4j-api", SLF4J, "an older one"));
    }

    /**
     * Recognizes the version of a dependency by a method that its oldest supported version has added.
     *
     * @throws IllegalStateException if the type lacks that method
     */
    public static void requireMethod(String artifact, String oldest, Class<?> type, String method) {
        boolean hasMethod =
                Arrays.stream(type.getMethods()).anyMatch(each -> each.getName().equals(method));
        checkState(hasMethod, refusal(artifact, oldest, "an older one"));
    }

    /** Compares two versions by their numbers. */
    public static boolean isOlder(String version, String oldest) {
        return Arrays.compare(numbersOf(version), numbersOf(oldest)) < 0;
    }

    /** Returns the message that refuses a dependency. */
    public static String refusal(String artifact, String oldest, String found) {
        return "this library needs " + artifact + " " + oldest + " or later, but found " + found
                + "; declare a newer version in the application's build";
    }

    private static int[] numbersOf(String version) {
        return NUMBER.matcher(version)
                .results()
                .mapToInt(number -> Integer.parseInt(number.group()))
                .toArray();
    }
}
