// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.json;

/** A failure inside either version of Jackson. The message names the field, and has no excerpt of the text. */
final class BindingException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    private final String subject;
    private final boolean isOfConstructor;

    /** @param steps the way to the field, as {@link FieldPath#step} writes it */
    BindingException(String steps, String problem, boolean isOfConstructor, Throwable cause) {
        super(FieldPath.subject(steps) + ": " + FieldPath.printable(problem), cause);
        this.subject = FieldPath.subject(steps);
        this.isOfConstructor = isOfConstructor;
    }

    /** Names the field. */
    String subject() {
        return subject;
    }

    /** Returns whether a constructor of the application has thrown. */
    boolean isOfConstructor() {
        return isOfConstructor;
    }
}
