package shop;

import io.paxos.*;
import org.springframework.scheduling.annotation.*;
import org.springframework.stereotype.Component;

@Component @EnableScheduling
public class Delivery {
    private final PaxosNode node;
    Delivery(PaxosNode node) { this.node = node; }

    @Scheduled(cron = "0 0 6 * * *") void restock() {
        if (node.isLeader()) Stock.CODECS.on(node).submit(new Stock.Change("milk", 10)).join();
    }
}
