// SPDX-License-Identifier: Apache-2.0
package io.paxos.runtime;

/** A daemon thread that the library owns. */
final class LibraryThread extends Thread {
    /** The timer tick in which a pool thread began its current task, or 0 while it is idle. */
    private volatile long busySinceTick;

    LibraryThread(Runnable body, String name) {
        super(body, name);
        setDaemon(true);
    }

    long busySinceTick() {
        return busySinceTick;
    }

    void setBusySinceTick(long tick) {
        busySinceTick = tick;
    }
}
