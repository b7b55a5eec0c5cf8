import io.paxos.model.Entry;
import io.paxos.typed.Transition;
import java.util.*;

public final class Account {
    public enum Result { PAID, DECLINED, ID_REUSED }
    public record Payment(String id, long cents) {}
    public record Receipt(long cents, Result result, long timeMillis) {}
    public record State(long balance, SortedMap<String, Receipt> receipts) {}

    static final long RETENTION_MILLIS = 3_600_000;

    public static Transition<State, Result> apply(State state, Payment payment, Entry entry) {
        var receipts = new TreeMap<>(state.receipts());
        receipts.values().removeIf(old -> entry.agreedTimeMillis() - old.timeMillis() > RETENTION_MILLIS);
        Receipt first = receipts.get(payment.id());
        if (first != null) {
            return new Transition<>(state, first.cents() == payment.cents() ? first.result() : Result.ID_REUSED);
        }
        Result result = payment.cents() <= state.balance() ? Result.PAID : Result.DECLINED;
        receipts.put(payment.id(), new Receipt(payment.cents(), result, entry.agreedTimeMillis()));
        long balance = state.balance() - (result == Result.PAID ? payment.cents() : 0);
        return new Transition<>(new State(balance, receipts), result);
    }
}
