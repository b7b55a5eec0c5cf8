// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.cli;

/** A thread that does not keep the program running. */
public final class DaemonThread extends Thread {

    public DaemonThread(Runnable body, String name) {
        super(body, name);
        setDaemon(true);
    }
}
