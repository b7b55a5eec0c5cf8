import io.paxos.ReplicatedLog;
import java.util.List;
import java.util.concurrent.Semaphore;

final class OneLogFailures {
    void handle(byte[] result, Throwable failure) {}
    void load(ReplicatedLog log, List<byte[]> commands) throws InterruptedException {
        var permits = new Semaphore(1_000); // Use fewer for commands above 16 kB.
        for (byte[] command : commands) {
            permits.acquire();
            log.submit(command).whenComplete((result, failure) -> {
                permits.release();
                handle(result, failure);
            });
        }
    }
}
