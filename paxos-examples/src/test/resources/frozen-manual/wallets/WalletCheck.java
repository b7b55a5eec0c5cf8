import io.paxos.simulation.StateMachineCheck;

public final class WalletCheck {
    public static void main(String[] args) {
        StateMachineCheck.of(Balances::machine, Movement.CODEC,
                random -> new Movement("user" + random.nextInt(5), random.nextInt(-100, 100))).assertGood();
        System.out.println("passed");
    }
}
