// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.node;

import io.paxos.internal.node.runtime.WallClock;
import io.paxos.internal.node.time.CommitClock;
import io.paxos.internal.node.time.TimeSettings;
import io.paxos.internal.node.time.TimeSource;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The settings for commit time that {@code NodeBuilder} and {@code HostBuilder} share. */
public final class CommitTimeOptions {

    private boolean isWanted;
    private @Nullable Duration clockErrorMax;
    private TimeSource source = WallClock.SOURCE;

    public void setWanted(boolean isOn) {
        isWanted = isOn;
    }

    public void setClockErrorMax(Duration error) {
        clockErrorMax = Objects.requireNonNull(error, "clockErrorMax");
    }

    /** Lets a test replace the machine's clocks. */
    public void setSource(TimeSource clocks) {
        source = clocks;
    }

    public boolean isSet() {
        return isWanted || clockErrorMax != null;
    }

    /** Each slot waits for twice the error. A longer wait would look like a state machine that hangs. */
    public TimeSettings check(Duration electionTimeoutMin) {
        Duration error = clockErrorMax;
        if (error == null) {
            return new TimeSettings(isWanted, 0);
        }
        Duration limit = electionTimeoutMin.dividedBy(4);
        if (error.compareTo(Duration.ofNanos(1_000)) < 0 || error.compareTo(limit) > 0) {
            throw new IllegalArgumentException("clockErrorMax: " + error + " is outside the allowed range PT0.000001S.."
                    + limit + ", which is a quarter of the minimum election timeout");
        }
        return new TimeSettings(true, (error.toNanos() + 999) / 1_000);
    }

    /** Checks the settings, and returns the source of one clock for each start. */
    public Supplier<CommitClock> clocks(Duration electionTimeoutMin) {
        TimeSettings settings = check(electionTimeoutMin);
        TimeSource fixed = source;
        return () -> new CommitClock(settings, fixed);
    }
}
