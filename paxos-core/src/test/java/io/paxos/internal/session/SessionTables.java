// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.session;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/** Serializes and copies session tables. */
final class SessionTables {

    private SessionTables() {}

    static byte[] bytesOf(SessionTable table) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        table.writeTo(new DataOutputStream(bytes));
        return bytes.toByteArray();
    }

    static SessionTable copyOf(SessionTable table) throws IOException {
        return SessionTable.readFrom(new DataInputStream(new ByteArrayInputStream(bytesOf(table))));
    }
}
