// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.message.Message;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.protocol.Effects.Envelope;
import io.paxos.model.MemberId;
import java.util.ArrayList;
import java.util.List;

/** The exact expected effects of a step. Any additional effect fails the test. */
public final class Wanted {

    private final List<DurableRecord> writes = new ArrayList<>();
    private final List<Envelope> now = new ArrayList<>();
    private final List<Envelope> afterWrites = new ArrayList<>();
    private final List<Proposal> chosen = new ArrayList<>();
    private final List<Notice> notices = new ArrayList<>();

    private Wanted() {}

    public static Wanted wanted() {
        return new Wanted();
    }

    public Wanted write(DurableRecord... records) {
        writes.addAll(List.of(records));
        return this;
    }

    public Wanted now(MemberId to, Message message) {
        now.add(new Envelope(to.node(), message));
        return this;
    }

    public Wanted afterWrites(MemberId to, Message message) {
        afterWrites.add(new Envelope(to.node(), message));
        return this;
    }

    public Wanted chosen(Proposal... proposals) {
        chosen.addAll(List.of(proposals));
        return this;
    }

    public Wanted notice(Notice notice) {
        notices.add(notice);
        return this;
    }

    /** Compares each part separately, so that a failure names the part that differs. */
    public void of(Effects actual) {
        assertEquals(writes, actual.writes(), "writes");
        assertEquals(now, actual.sendNow(), "sendNow");
        assertEquals(afterWrites, actual.sendAfterWrites(), "sendAfterWrites");
        assertEquals(chosen, actual.chosen(), "chosen");
        assertEquals(notices, actual.notices(), "notices");
        assertEquals(new Effects(writes, now, afterWrites, chosen, notices), actual);
    }
}
