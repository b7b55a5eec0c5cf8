package lock;

/**
 * A granted lock.
 *
 * @param name the name of the lock
 * @param token the fencing token, which the holder sends with every write to the protected resource
 * @param endNanos the estimated end of the lease by {@link System#nanoTime}, counted from just before the request. A
 *     process can pause after checking this time, so the resource must check the token too
 */
public record Lease(String name, FencingToken token, long endNanos) {
    /** The shortest lease that the service grants. */
    public static final long MILLIS_MIN = 100;

    /** The longest lease that the service grants. */
    public static final long MILLIS_MAX = 24L * 60 * 60 * 1_000;

    /** Returns whether the lease is still valid according to this process's clock. */
    public boolean seemsInForce() {
        return System.nanoTime() - endNanos < 0;
    }
}
