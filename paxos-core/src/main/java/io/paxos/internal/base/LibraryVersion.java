// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base;

/** The version of this library, as the admin port and the spans report it. */
public final class LibraryVersion {

    /**
     * The version in {@code pom.xml}; a test compares the two. A manifest cannot supply it, because an application that
     * merges its jars replaces the manifest with its own.
     */
    public static final String TEXT = "0.7.0-SNAPSHOT";

    private LibraryVersion() {}
}
