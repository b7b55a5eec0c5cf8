// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.proof;

/** A real replica has done something that the model does not allow. The message begins with the rule's name. */
public final class ModelViolation extends RuntimeException {

    private static final long serialVersionUID = 1;

    ModelViolation(String rule, Object arguments) {
        super(rule + " fails for " + arguments);
    }
}
