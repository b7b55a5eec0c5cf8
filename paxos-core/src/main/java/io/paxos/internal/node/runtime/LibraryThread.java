// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime;

/** A daemon thread that the library owns. */
public final class LibraryThread extends Thread {
    /** The timer tick in which a pool thread began its current task, or 0 while it is idle. */
    private volatile long busySinceTick;

    public LibraryThread(Runnable body, String name) {
        super(body, name);
        setDaemon(true);
    }

    public long busySinceTick() {
        return busySinceTick;
    }

    public void setBusySinceTick(long tick) {
        busySinceTick = tick;
    }
}
