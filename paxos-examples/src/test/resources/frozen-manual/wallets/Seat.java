import io.paxos.CheckContext;
import io.paxos.model.Entry;
import io.paxos.typed.*;
import java.util.*;

final class Seat extends TypedStateMachine<String, String, String, String>
        implements TransactionalTypedStateMachine<String> {
    private long heldUntilMillis;
    private boolean isSold;

    Seat() {
        super(Codecs.of(Codec.STRING, Codec.STRING));
    }

    @Override
    public Optional<String> checkTogether(List<String> commands) {
        boolean canSell = commands.equals(List.of("sell")) && isHeld(CheckContext.agreedTimeMillis());
        return canSell ? Optional.empty() : Optional.of("the seat is not held");
    }

    @Override
    protected String execute(String command, Entry entry) {
        if (command.equals("hold")) {
            heldUntilMillis = entry.agreedTimeMillis() + 600_000;
        } else if (isHeld(entry.agreedTimeMillis())) {
            isSold = true;
        }
        return isSold ? "sold" : "not sold";
    }

    private boolean isHeld(long nowMillis) {
        return !isSold && nowMillis < heldUntilMillis;
    }
}
