import static org.junit.jupiter.api.Assertions.*;

import io.paxos.model.*;
import java.util.*;
import org.junit.jupiter.api.Test;

final class PaymentsPlay {
    Account.State state = new Account.State(100, new TreeMap<>());

    String pay(String id, long cents, long minute) {
        var entry = new Entry(Position.FIRST, minute * 60_000, new SessionId(1, 1), new byte[0]);
        var transition = Account.apply(state, new Account.Payment(id, cents), entry);
        state = transition.state();
        return transition.result() + " " + state.balance();
    }

    @Test void aRepeatedPaymentReturnsItsFirstResultForAnHour() {
        assertEquals(List.of("PAID 70", "PAID 70", "ID_REUSED 70", "DECLINED 70", "PAID 70", "PAID 40"), play());
    }

    static List<String> play() {
        var payer = new PaymentsPlay();
        return List.of(payer.pay("a", 30, 0), payer.pay("a", 30, 1), payer.pay("a", 40, 2),
                payer.pay("b", 80, 3), payer.pay("a", 30, 60), payer.pay("a", 30, 61));
    }
}
