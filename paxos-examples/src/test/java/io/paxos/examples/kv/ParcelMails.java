// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.paxos.tables.QueueWorkers;
import io.paxos.tables.Tables;
import io.paxos.tables.WorkQueue;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/** The {@link ParcelService} of a later deployment, with a queue. It also takes the lines "enqueue" and "send". */
final class ParcelMails {
    private static final WorkQueue<String> MAILS = WorkQueue.of("mails", String.class);

    private ParcelMails() {}

    public static void main(String[] args) throws IOException {
        ParcelService.serve(args, (tables, line) -> switch (line) {
            case "enqueue" -> tables.update(rows -> rows.enqueue(MAILS, "your parcel has arrived"));
            case "send" -> send(tables);
            default -> ParcelService.answer(tables, line);
        });
    }

    private static String send(Tables tables) {
        var sent = new CompletableFuture<String>();
        try (QueueWorkers _ = tables.work(MAILS, 1, item -> sent.complete(item.id() + ": " + item.value()))) {
            return sent.join();
        }
    }
}
