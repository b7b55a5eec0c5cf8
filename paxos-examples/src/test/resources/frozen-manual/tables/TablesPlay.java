import static org.junit.jupiter.api.Assertions.*;

import io.paxos.*;
import io.paxos.tables.*;
import io.paxos.testing.*;
import io.paxos.typed.*;
import java.time.*;
import java.util.*;
import org.junit.jupiter.api.Test;

final class TablesPlay {
    record Quota(long left, Instant changed) {}

    static final Table<String, Quota> QUOTAS = Table.of("quotas", String.class, Quota.class);
    static volatile List<Quota> cached;
    Tables tables;
    String idempotencyKey = "request-1", tenant = "acme";

    @Test void eachSampleRuns() {
        try (var cluster = TestCluster.of(1, TableMachine::new)) {
            tables = cluster.machine(cluster.node(1)).tables();
            for (String key : List.of("acme", "trial-1", "zeta")) {
                tables.update(rows -> rows.put(QUOTAS, key, new Quota(1_000, Instant.EPOCH)));
            }
            read();
            index();
            retry();
            retry();
            emit();
            timers();
            deleteInPages();
        }
        test();
    }

    long left(String key) {
        return tables.read(rows -> rows.get(QUOTAS, key)).orElseThrow().left();
    }

    void read() {
        Optional<Quota> one = tables.read(rows -> rows.get(QUOTAS, "acme"));
        List<String> page = tables.read(rows -> rows.scan(QUOTAS).after("acme").limit(100).keys());
        Watch watch = tables.watch(QUOTAS, rows -> cached = rows.scan(QUOTAS).values());

        assertEquals(1_000, one.orElseThrow().left());
        assertEquals(List.of("trial-1", "zeta"), page);
        watch.close();
    }

    void index() {
        record ByCustomer(String customer, Instant time) {}
        Table<ByCustomer, UUID> index = Table.of("orders-by-customer", ByCustomer.class, UUID.class);
        List<UUID> newest = tables.read(rows -> rows.scan(index).prefix("ann").descending().limit(10).values());

        assertEquals(List.of(), newest);
    }

    void retry() {
        boolean granted = tables.updateOnce(idempotencyKey, tenant + " takes 30", Boolean.class, rows -> {
            long left = rows.get(QUOTAS, tenant).map(Quota::left).orElse(0L);
            if (left < 30) return false;
            rows.put(QUOTAS, tenant, new Quota(left - 30, Instant.now()));
            return true;
        });

        assertTrue(granted);
        assertEquals(970, left("acme"));
    }

    void emit() {
        record Refilled(String tenant) {}
        Codec<Refilled> refills = Tables.json(Refilled.class);
        tables.update(rows -> {
            rows.emit(refills, new Refilled(tenant));
            return rows.put(QUOTAS, tenant, new Quota(1_000, Instant.now()));
        });

        assertEquals(1_000, left("acme"));
    }

    void timers() {
        record Due(Instant time, String tenant) {}
        Table<Due, Long> timers = Table.of("refills", Due.class, Long.class);
        tables.update(rows -> {
            for (var timer : rows.scan(timers).before(new Due(Instant.now(), "")).limit(100)) {
                rows.delete(timers, timer.getKey());
                rows.put(QUOTAS, timer.getKey().tenant(), new Quota(timer.getValue(), Instant.now()));
            }
            return null;
        });
    }

    static void test() {
        try (var cluster = TestCluster.of(3, TableMachine::new)) {
            Tables tables = cluster.machine(cluster.node(1)).tables();
            tables.update(rows -> rows.put(QUOTAS, "acme", new Quota(5, Instant.now())));
        }
    }

    void deleteInPages() {
        int deleted;
        do {
            deleted = tables.update(rows -> {
                List<String> keys = rows.scan(QUOTAS).prefix("trial-").limit(1_000).keys();
                keys.forEach(key -> rows.delete(QUOTAS, key));
                return keys.size();
            });
        } while (deleted > 0);

        assertEquals(List.of("acme", "zeta"), tables.read(rows -> rows.scan(QUOTAS).keys()));
    }
}
