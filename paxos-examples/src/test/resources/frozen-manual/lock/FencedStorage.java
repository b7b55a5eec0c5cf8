package lock;

import java.util.ArrayList;
import java.util.List;

/**
 * An example of a resource that a lock protects. It refuses every token below the highest that it has seen. A
 * conditional update in a database or object store does the same. Thread-safe.
 */
public final class FencedStorage {

    private final List<String> lines = new ArrayList<>();
    private FencingToken highest = FencingToken.NONE;

    /** Creates empty storage. */
    public FencedStorage() {}

    /**
     * Appends a line.
     *
     * @param token the token of the writer's lease
     * @return false if a later holder has already written; the line is then discarded
     */
    public synchronized boolean append(FencingToken token, String line) {
        if (token.compareTo(highest) < 0) {
            return false;
        }
        highest = token;
        lines.add(line);
        return true;
    }

    /** Returns the written lines, in order. */
    public synchronized List<String> lines() {
        return List.copyOf(lines);
    }
}
