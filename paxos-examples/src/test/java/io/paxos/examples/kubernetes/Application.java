// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kubernetes;

import java.io.IOException;
import java.nio.file.Path;
import java.util.OptionalLong;

/** What one of the two manifests runs. Its name is that of the StatefulSet. */
interface Application {
    /** A command with this text makes the first image throw. */
    String POISON = "poison";

    /**
     * The names in a manifest.
     *
     * @param firstStart the index of its commands among the code blocks of the page's first section
     * @param image the image's name without its tag, which is also the label of the pods
     */
    record Names(
            String set,
            int firstStart,
            String image,
            String clientService,
            String memberService,
            String membersVariable) {}

    Names names();

    /** Writes the files of an image into a directory that has only {@code paxos-kv.jar} and its libraries. */
    void buildImage(Path root, boolean hasBug) throws IOException;

    /** Adds 1 to a counter through a pod. Returns its new value, or nothing if the outcome is unknown. */
    OptionalLong increment(String address, String counter);

    /** Checks what only this application promises of a ready pod with the corrected image. */
    default void check(RunningPod pod) throws IOException {}
}
