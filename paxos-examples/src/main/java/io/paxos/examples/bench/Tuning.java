// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench;

import java.util.Locale;

/** The settings of the measured nodes and their client. */
public enum Tuning {
    TUNED("completeInline(), appliesQuickly(), and a client endpoint on the transport's event loop"),
    DEFAULTS("futures complete on the callback thread, and commands are applied on the apply thread");

    final String description;

    Tuning(String description) {
        this.description = description;
    }

    String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
