import io.paxos.StateMachine;
import io.paxos.typed.*;

final class Balances {
    static Transition<Long, Boolean> apply(Long balance, Movement movement) {
        long next = Math.addExact(balance, movement.cents());
        return next < 0 ? new Transition<>(balance, false) : new Transition<>(next, true);
    }

    static StateMachine machine() {
        return ValueMachine.of(Movement.CODECS, 0L, Codec.LONG, Balances::apply)
                .withQueries((balance, account) -> balance)
                .perKey(Movement::account, account -> account);
    }
}
