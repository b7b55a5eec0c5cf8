import io.paxos.StateMachine;
import io.paxos.simulation.*;
import io.paxos.simulation.check.Model;
import java.util.SplittableRandom;

final class Bookings implements Workload<Long, Movement, Boolean>, Model<Long, Movement, Boolean> {
    public Object key(Movement movement) { return movement.account(); } // Each account has its own model.
    public Long initial() { return 0L; }

    /** Returns the next state, or null if the result is wrong. The result is null if the caller has not received it. */
    public Long step(Long balance, Movement movement, Boolean booked) {
        boolean isCovered = balance + movement.cents() >= 0;
        if (booked != null && booked != isCovered) return null;
        return isCovered ? balance + movement.cents() : balance;
    }

    public Movement nextInput(SplittableRandom random, long operation) {
        return new Movement("user" + random.nextInt(5), random.nextInt(-100, 100));
    }

    public byte[] encode(Movement movement) { return Movement.CODEC.encode(movement); }
    public Boolean decode(Movement movement, byte[] result) { return Movement.BOOKED.decode(result); }
    public StateMachine newStateMachine() { return Balances.machine(); }
    public Model<Long, Movement, Boolean> model() { return this; }
}
