// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import io.paxos.StateMachine;
import io.paxos.simulation.check.Model;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SplittableRandom;

/** Sends the given commands in turn, with one byte per character. Its model accepts every answer. */
public record FixedCommands(List<String> commands)
        implements Workload<String, String, String>, Model<String, String, String> {

    /** The only input that counts as a read. */
    public static final String QUERY = "a query";

    @Override
    public boolean isRead(String command) {
        return command.equals(QUERY);
    }

    @Override
    public StateMachine newStateMachine() {
        return entry -> new byte[0];
    }

    @Override
    public String nextInput(SplittableRandom random, long operation) {
        return commands.get((int) ((operation - 1) % commands.size()));
    }

    @Override
    public byte[] encode(String command) {
        return command.getBytes(StandardCharsets.ISO_8859_1);
    }

    @Override
    public String decode(String command, byte[] result) {
        return new String(result, StandardCharsets.ISO_8859_1);
    }

    @Override
    public Model<String, String, String> model() {
        return this;
    }

    @Override
    public String initial() {
        return "";
    }

    @Override
    public String step(String state, String command, String answer) {
        return state;
    }
}
