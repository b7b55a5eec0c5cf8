// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.callback;

import io.paxos.schedules.Schedules;
import io.paxos.schedules.StrictWaits;

/**
 * Races of {@link TakeoverPool} and {@link PoolShare}. The watchdog checks only at the end, so it hides no lost
 * wake-up.
 */
public enum CallbackRaces implements Runnable {
    CALLBACKS_RUN_DESPITE_CLOSE {
        @Override
        public void run() {
            var runs = new Schedules.Runs();
            var callbacks = new CallbackDispatcher("race", null, runs::fail);
            callbacks.execute(runs::runAlone);
            runs.await(1);
            callbacks.execute(runs::runAlone);
            runs.await(1);
            callbacks.close();
            callbacks.execute(runs::runAlone);
            runs.await(1);
            StrictWaits.setTimedOut(true);
        }
    },

    CALLBACK_CAN_WAIT_FOR_A_LATER_ONE {
        @Override
        public void run() {
            var runs = new Schedules.Runs();
            var later = new Schedules.Runs();
            var shared = new CallbackDispatcher("race", null, runs::fail);
            CallbackDispatcher share = shared.newShare("share", runs::fail);
            share.execute(() -> {
                CallbackDispatcher.beforeBlocking();
                later.await(1);
                runs.run();
            });
            share.execute(later);
            runs.await(1);
            share.close();
            shared.close();
            StrictWaits.setTimedOut(true);
        }
    };
}
