import static java.nio.charset.StandardCharsets.UTF_8;

import io.paxos.Snapshot;
import io.paxos.model.Entry;
import io.paxos.typed.TypedStateMachine;
import java.io.*;
import java.util.*;

final class MemoryWallets extends TypedStateMachine<Movement, Boolean, String, Long> {
    private final Map<String, Long> balances = new TreeMap<>();

    MemoryWallets() { super(Movement.CODECS); }

    @Override
    protected Boolean execute(Movement command, Entry entry) {
        long balance = answer(command.account()) + command.cents();
        if (balance < 0) return false;
        balances.put(command.account(), balance);
        return true;
    }

    @Override
    protected Long answer(String account) { return balances.getOrDefault(account, 0L); }

    @Override
    public Snapshot snapshot() {
        var copy = new TreeMap<>(balances); // Another thread writes the copy later, while commands continue.
        return out -> {
            out.writeByte(1); // The format, so that you can change it later.
            out.writeInt(copy.size());
            for (var account : copy.entrySet()) {
                byte[] name = account.getKey().getBytes(UTF_8); // writeUTF fails above 65,535 bytes.
                out.writeInt(name.length);
                out.write(name);
                out.writeLong(account.getValue());
            }
        };
    }

    @Override
    public void restore(DataInput in) throws IOException {
        if (in.readByte() != 1) throw new IOException("unknown format");
        balances.clear(); // Replace the whole state, and read every byte.
        for (int left = in.readInt(); left > 0; left--) {
            byte[] name = new byte[in.readInt()];
            in.readFully(name);
            balances.put(new String(name, UTF_8), in.readLong());
        }
    }
}
