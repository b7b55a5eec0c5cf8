// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.json;

/** A failure inside either version of Jackson. The message names the field, and has no excerpt of the text. */
final class BindingException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    static final String CYCLE_ADVICE = "; make a reference to a parent transient, or use @JsonBackReference";
    private static final int CYCLE_CHARS_SHOWN = 60;

    private final String subject;
    private final boolean isOfConstructor;

    /** @param steps the way to the field, as {@link FieldPath#step} writes it */
    BindingException(String steps, String problem, boolean isOfConstructor, Throwable cause) {
        super(describe(steps, problem), cause);
        this.subject = FieldPath.subject(steps);
        this.isOfConstructor = isOfConstructor;
    }

    private static String describe(String steps, String problem) {
        if (steps.chars().filter(each -> each == '.' || each == '[').count() < JsonOutline.DEPTH_MAX / 4) {
            return FieldPath.subject(steps) + ": " + FieldPath.printable(problem);
        }
        return FieldPath.subject(steps.substring(0, CYCLE_CHARS_SHOWN)) + "...: it is too deep, or contains itself"
                + CYCLE_ADVICE;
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
