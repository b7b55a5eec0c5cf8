// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.redis;

import java.util.List;

/**
 * One entry of the {@link CommandTable}. The argument counts exclude the command's name.
 *
 * @param layout one character per argument: {@code k} for a key, {@code v} for a value and {@code -} for anything else;
 *     a final {@code *} repeats the layout
 */
record CommandDefinition(int argumentsMin, int argumentsMax, String layout, ActionParser parser) {

    interface ActionParser {
        Action parse(List<byte[]> arguments) throws InvalidArgumentException;
    }

    char kindOf(int argument) {
        int index = layout.endsWith("*") ? argument % (layout.length() - 1) : argument;
        return index < layout.length() ? layout.charAt(index) : '-';
    }
}
