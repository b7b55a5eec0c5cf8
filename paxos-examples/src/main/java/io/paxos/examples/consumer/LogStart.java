// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.consumer;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.LogReader;
import io.paxos.model.Position;

/** The value of {@code --from}: a position, {@code first} or {@code end}. */
public interface LogStart {

    LogStart END = reader -> reader.end().join();

    /** Returns the position. It may ask the cluster, and wait for the answer. */
    Position resolve(LogReader reader);

    static LogStart parse(String text) {
        if (text.equalsIgnoreCase("first")) {
            return reader -> reader.first().join();
        }
        if (text.equalsIgnoreCase("end")) {
            return END;
        }
        checkArgument(text.contains(":"), "'" + text + "' is not first, end or a position such as 42:0");
        Position position = Position.parse(text);
        return reader -> position;
    }
}
