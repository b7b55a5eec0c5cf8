// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.host;

import io.paxos.Snapshot;
import io.paxos.StateMachine;
import io.paxos.internal.host.HostSettings;
import io.paxos.internal.host.agent.AgentSettings;
import io.paxos.internal.host.agent.DormantReplicas.DormancySettings;
import io.paxos.internal.host.agent.PlacementMachine;
import io.paxos.internal.host.agent.PlacementMembers;
import io.paxos.internal.host.link.SlotWaves;
import io.paxos.internal.host.placement.PlacementCodec;
import io.paxos.internal.host.placement.PlacementCommand;
import io.paxos.internal.host.placement.PlacementPlanner;
import io.paxos.internal.host.placement.PlacementSettings;
import io.paxos.internal.host.placement.PlannedHost;
import io.paxos.internal.host.relay.RelaySettings;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.GroupName;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.session.SessionOpening;
import io.paxos.internal.simulation.FaultClass;
import io.paxos.internal.simulation.SimulationOptions;
import io.paxos.internal.simulation.bank.KeyHistories;
import io.paxos.internal.simulation.client.OperationPayload;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.node.SimulatedProcess;
import io.paxos.internal.simulation.property.ClientsSeeOneOrder;
import io.paxos.internal.simulation.property.Judges;
import io.paxos.internal.simulation.property.ProgressAfterFaults;
import io.paxos.internal.simulation.property.Properties;
import io.paxos.internal.simulation.trace.Trace;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.internal.simulation.world.EventRecorder;
import io.paxos.internal.simulation.world.RunConfig;
import io.paxos.internal.simulation.world.RunOverrides;
import io.paxos.internal.simulation.world.SimulatedCluster;
import io.paxos.internal.simulation.world.VirtualTimeScheduler;
import io.paxos.internal.simulation.world.WallClocks;
import io.paxos.model.Entry;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The simulated hosts of one run, and their group 0. At most one host, the <em>victim</em>, ever loses data. */
public final class HostCluster {
    private static final long SLICE_MICROS = 10_000;
    private static final int HOSTS_MAX = 8;
    private static final int GROUPS_MAX = 16;
    private static final long BACKLOG_BYTES_MIN = 500;
    private static final int ALPHA_MAX = 8;
    private static final int STALL_TIMEOUTS_MAX = 16;
    private static final int FIRST_WITNESS = 3;
    private static final int HOSTS_FOR_TWO_WITNESSES = 6;

    private final VirtualTimeScheduler scheduler;
    final SimulationOptions options;
    private final RunConfig config;
    private final PlacementSettings settings;
    private final HostSettings hostSettings;
    private final SimulatedCluster placementGroup;
    private final HostChecks checks;

    /** Null unless the run has splits. */
    final @Nullable KeyHistories keyHistories;

    private final @Nullable WallClocks wallClocks;
    final BeatFaults beatFaults;
    private final List<SimulatedHost> hosts = new ArrayList<>();

    /** The zone of each host, in the order of their numbers. Empty in a run without zones. */
    private final List<String> zones = new ArrayList<>();

    private final int hostCount;

    /** Whether the hosts have capacity for only a few replicas while the faults last. */
    final boolean hasLimits;

    /** Whether clients submit some operations through any host, and not only through replicas. */
    final boolean usesRelays;

    /** Whether state machines sometimes hang while the faults last. */
    final boolean hasSlowStateMachines;

    /** The victim, or {@link NodeId#NONE}. */
    final NodeId victim;

    private long lastOperation;
    private long stallsEndMicros;
    private boolean hasFaults = true;
    private long lastCallId;
    private boolean writesExchange1;
    private DormancySettings dormancy = DormancySettings.OFF;
    private boolean needsAllReplicas;

    /** Creates one group. It receives this cluster, because the constructor has not returned yet. */
    interface GroupFactory {
        SimulatedGroup<?, ?, ?> create(
                HostCluster cluster, GroupName name, Founding founding, SimulatedGroup.@Nullable RestoredData restored);
    }

    private final class GroupZero extends PlacementMachine implements StateMachine {
        GroupZero() {
            super(() -> {});
        }

        @Override
        public byte[] apply(Entry entry) {
            byte[] result = super.apply(entry);
            checks().onApplied(placement());
            return result;
        }

        @Override
        public Snapshot snapshot() {
            return capture()::writeTo;
        }
    }

    HostCluster(
            VirtualTimeScheduler scheduler,
            SimulationOptions options,
            RunConfig config,
            RunOverrides overrides,
            GroupFactory groups) {
        this.scheduler = scheduler;
        this.options = options;
        this.config = config;
        SplittableRandom random = scheduler.newRandom();
        int replicas = random.nextInt(8) > 0 ? 3 : random.nextBoolean() ? 1 : 5;
        int firstHosts = Math.max(replicas, random.nextInt(3, 7));
        int allHosts = Math.min(HOSTS_MAX, firstHosts + random.nextInt(1, 3));
        this.hostCount = allHosts;
        this.settings = new PlacementSettings(
                drawGroups(random, overrides.exchange()), replicas, Math.min(config.alpha(), ALPHA_MAX));
        SplittableRandom traits = scheduler.independentRandom("hosts");
        if (random.nextInt(4) == 0) {
            traits.ints(allHosts, 0, HostZones.ZONES).forEach(zone -> zones.add("zone-" + zone));
        }
        this.hasLimits = traits.nextInt(6) == 0;
        this.hasSlowStateMachines = traits.nextInt(4) == 0;
        this.victim = replicas > 1 && random.nextBoolean() ? new NodeId(random.nextInt(1, allHosts + 1)) : NodeId.NONE;
        List<PlannedHost> planned = IntStream.rangeClosed(1, firstHosts)
                .mapToObj(NodeId::new)
                .map(node -> new PlannedHost(node, zoneOf(node), "", PlannedHost.Goal.SERVE))
                .toList();
        PlacementSettings first = settings;
        long timeoutMillis = config.electionTimeoutMaxMillis();
        var agentSettings = new AgentSettings(
                () -> PlacementPlanner.firstPlan(first, planned, false),
                timeoutMillis,
                random.nextInt(1, 3),
                timeoutMillis,
                true,
                false);
        this.placementGroup = new SimulatedCluster(
                scheduler,
                new EventRecorder(scheduler, new Trace(options.traceEventsMax()), placementJudges()),
                config,
                GroupZero::new,
                SimulatedCluster.NAME,
                PlacementMembers.foundingPlan(planned, settings.alpha()),
                allHosts - firstHosts);
        SplittableRandom relays = scheduler.independentRandom("relays");
        this.usesRelays = relays.nextBoolean();
        this.hostSettings = new HostSettings(
                agentSettings,
                config.driverOptions().timing(),
                drawCrowding(scheduler.independentRandom("crowds"), Math.max(1, first.groups() / 2)),
                drawBacklogBytesMax(traits, config),
                traits.nextInt(1, 3),
                placementGroup.journalOptions(),
                SimulatedHostLogWriter.drawOptions(scheduler.independentRandom("host log")),
                drawRelaySettings(relays, timeoutMillis),
                DormancySettings.OFF);
        placementGroup.forbidStores();
        placementGroup.limitLossesTo(node -> isVictim(node.id()));
        this.beatFaults = new BeatFaults(this);
        this.checks = new HostChecks(this, groups);
        this.wallClocks =
                overrides.commitTime() ? new WallClocks(scheduler, config, replicas > 1, !overrides.exchange()) : null;
        this.keyHistories = overrides.splits() ? new KeyHistories(checks::report, overrides.exchange()) : null;
        placementGroup.nodes().forEach(node -> hosts.add(new SimulatedHost(this, node, random.split())));
    }

    /** Lets a few groups behave like hundreds, or like thousands. */
    private static HostSettings.Crowding drawCrowding(SplittableRandom random, int places) {
        HostSettings.Crowding usual = HostSettings.Crowding.DEFAULT;
        return random.nextInt(3) == 0
                ? new HostSettings.Crowding(
                        0, random.nextBoolean() ? 1 : 500, new SlotWaves.WaveThresholds(0, 1, 0), places, 1)
                : new HostSettings.Crowding(
                        usual.uncrowdedReplicasMax(),
                        usual.pauseMillisPerReplica(),
                        usual.waves(),
                        places,
                        usual.wakesMax());
    }

    /**
     * Above the limit, a replica drops a page of its catch-up, and asks again after an election timeout. With pages of
     * two slots, clients that never wait would then outrun it. A real limit has space for many large pages.
     */
    private static long drawBacklogBytesMax(SplittableRandom random, RunConfig config) {
        long bytes =
                random.nextInt(4) == 0 ? random.nextLong(BACKLOG_BYTES_MIN, 8 * BACKLOG_BYTES_MIN) : Long.MAX_VALUE;
        return config.openLoop && config.driverOptions().limits().pageSlotsMax() <= 2 ? Long.MAX_VALUE : bytes;
    }

    /** Sessions expire within a run, and most messages need several chunks in some runs. */
    private static RelaySettings drawRelaySettings(SplittableRandom random, long timeoutMillis) {
        return new RelaySettings(
                timeoutMillis,
                random.nextLong(SessionOpening.TIMEOUT_MILLIS_MIN, 4 * SessionOpening.TIMEOUT_MILLIS_MIN),
                random.nextInt(2, 65),
                1 << 20,
                random.nextInt(4) == 0 ? random.nextInt(32, 256) : 64 << 10);
    }

    /** Most runs have one or two groups, because each further one makes a seed slower. */
    private static int drawGroups(SplittableRandom random, boolean hasExchange) {
        if (hasExchange) {
            return random.nextInt(8) == 0 ? 1 : random.nextInt(2, 4);
        }
        return random.nextInt(8) > 0 ? random.nextInt(1, 3) : random.nextInt(3, GROUPS_MAX + 1);
    }

    /** The commands of group 0 are no operations of a model, so the properties of clients do not apply. */
    private static Judges placementJudges() {
        return new Judges(Properties.all().stream()
                .filter(property ->
                        !(property instanceof ClientsSeeOneOrder || property instanceof ProgressAfterFaults))
                .toList());
    }

    public void begin() {
        placementGroup.begin();
        new HostLogFaults(this).begin();
    }

    public VirtualTimeScheduler scheduler() {
        return scheduler;
    }

    /** Returns an id that no other relayed call of this run has. */
    long nextCallId() {
        return ++lastCallId;
    }

    public long nowMicros() {
        return scheduler.nowMicros();
    }

    public RunConfig config() {
        return config;
    }

    public PlacementSettings settings() {
        return settings;
    }

    public HostSettings hostSettings() {
        return hostSettings;
    }

    HostSettings settingsOf(NodeId host) {
        return new HostSettings(
                isWitness(host) ? hostSettings.agent().asWitness() : hostSettings.agent(),
                hostSettings.timing(),
                hostSettings.crowding(),
                hostSettings.backlogBytesMax(),
                hostSettings.stateWritersMax(),
                hostSettings.journal(),
                hostSettings.hostLog(),
                hostSettings.relay(),
                dormancy);
    }

    /** Lets unused replicas become dormant. Call it before {@link #begin}. */
    public void setDormancy(DormancySettings settings) {
        dormancy = settings;
    }

    boolean hasDormancy() {
        return !dormancy.equals(DormancySettings.OFF);
    }

    /** Sets whether the hosts start their dormant replicas, and close none. Most checks inspect running replicas. */
    public void setNeedsAllReplicas(boolean isNeeded) {
        needsAllReplicas = isNeeded;
    }

    boolean needsAllReplicas() {
        return needsAllReplicas;
    }

    public SimulatedCluster placementGroup() {
        return placementGroup;
    }

    public HostChecks checks() {
        return checks;
    }

    public List<SimulatedHost> hosts() {
        return hosts;
    }

    public List<SimulatedHostProcess> processes() {
        return hosts.stream()
                .map(SimulatedHost::process)
                .filter(Objects::nonNull)
                .toList();
    }

    public SimulatedHost host(NodeId id) {
        return hosts.get(id.number() - 1);
    }

    public SimulatedHost drawHost(SplittableRandom random) {
        return hosts.get(random.nextInt(hosts.size()));
    }

    public SimulatedHost firstServingHost() {
        return host(checks.latest().servingHosts().get(0).node());
    }

    String zoneOf(NodeId host) {
        return zones.isEmpty() ? "" : zones.get(host.number() - 1);
    }

    /** Returns whether the host runs as a witness. With zones, a second one could prevent an even spread. */
    boolean isWitness(NodeId host) {
        boolean isSecond = zones.isEmpty() && hostCount >= HOSTS_FOR_TWO_WITNESSES && host.number() == hostCount;
        return config.has(FaultClass.WITNESS) && (host.number() == FIRST_WITNESS || isSecond);
    }

    long drawStallMicros(SplittableRandom random) {
        long micros = random.nextLong(1_000 * STALL_TIMEOUTS_MAX * config.electionTimeoutMaxMillis());
        stallsEndMicros = Math.max(stallsEndMicros, nowMicros() + micros);
        return micros;
    }

    /** Returns when the last hanging state machine continues, which can be long after the other faults. */
    long stallsEndMicros() {
        return stallsEndMicros;
    }

    boolean isVictim(NodeId host) {
        return host.equals(victim);
    }

    public boolean hasFaults() {
        return hasFaults;
    }

    boolean writesExchange2() {
        return !writesExchange1;
    }

    /** Lets the hosts write version 1 of the exchange, as stored logs hold it. The end of the faults resets it. */
    public void setWritesExchange1(boolean isOn) {
        writesExchange1 = isOn;
    }

    public void endFaults() {
        writesExchange1 = false;
        hasFaults = false;
        needsAllReplicas = true;
        beatFaults.end();
        if (wallClocks != null) {
            wallClocks.endFaults();
        }
    }

    /** Returns null in a run without commit time. */
    public @Nullable WallClocks wallClocks() {
        return wallClocks;
    }

    /** Returns the host's node in each group, whether it runs or not. */
    public List<SimulatedNode> replicasOn(NodeId host) {
        return checks.groups().stream().map(group -> group.cluster().node(host)).toList();
    }

    boolean connects(NodeId from, NodeId to) {
        SimulatedProcess sender = host(from).placementNode().process();
        return sender != null && placementGroup.network().reaches(sender.transport(), to);
    }

    /** Submits a command to group 0 through the host. The result states whether it is known to have been accepted. */
    public CompletableFuture<Boolean> submit(SimulatedHost host, PlacementCommand command) {
        byte[] encoded = PlacementCodec.encode(command);
        int batchBytes = Batch.HEADER_BYTES + Command.OVERHEAD_BYTES + Long.BYTES + encoded.length;
        // Real hosts give group 0 large batches. Here it shares the drawn limit, so the other reports must come later.
        if (command instanceof PlacementCommand.Reports all
                && all.reports().size() > 1
                && batchBytes > placementGroup.driverOptions().limits().batchBytesMax()) {
            return submit(
                    host,
                    new PlacementCommand.Reports(
                            all.reports().subList(0, all.reports().size() / 2)));
        }
        new GroupZero().validate(encoded);
        long operation = ++lastOperation;
        placementGroup.record(new TraceEvent.ClientInvoked(nowMicros(), operation, 1, host.id(), command));
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        boolean isUp = host.placementNode()
                .submit(
                        OperationPayload.of(operation, encoded),
                        2 * config.electionTimeoutMaxMillis(),
                        outcome -> result.complete(outcome instanceof CommandOutcome.Applied applied
                                && PlacementMachine.isAccepted(applied.result())));
        return isUp ? result : CompletableFuture.completedFuture(false);
    }

    @Override
    public String toString() {
        return hosts.size() + " hosts, " + settings + (zones.isEmpty() ? "" : ", " + zones)
                + ", shared force " + hostSettings.hostLog().sharing() + (hasLimits ? ", limits" : "")
                + (usesRelays ? ", relays" : "") + (hasDormancy() ? ", dormancy" : "")
                + (hasSlowStateMachines ? ", slow state machines" : "")
                + (hostSettings.backlogBytesMax() < Long.MAX_VALUE ? ", small backlog" : "") + ", victim " + victim
                + ", "
                + config;
    }

    /** Reports a violation of the property if the condition is false, unless the run has a violation already. */
    public void require(boolean condition, String property, String explanation) {
        if (!condition && !hasViolation()) {
            reportViolation(property, explanation);
        }
    }

    public void reportViolation(String property, String explanation) {
        checks.report(property, explanation);
    }

    public boolean hasViolation() {
        return checks.violation() != null;
    }

    /** Runs the simulation until the condition holds. Returns false at a violation, or after the given time. */
    public boolean await(int electionTimeouts, BooleanSupplier condition) {
        long deadlineMicros = nowMicros() + 1_000 * config.electionTimeoutMaxMillis() * electionTimeouts;
        while (!condition.getAsBoolean()) {
            if (nowMicros() >= deadlineMicros || hasViolation()) {
                return false;
            }
            runUntil(nowMicros() + SLICE_MICROS);
        }
        return true;
    }

    void runUntil(long untilMicros) {
        while (!hasViolation() && nowMicros() < untilMicros) {
            long sliceEndMicros = Math.min(untilMicros, nowMicros() + SLICE_MICROS);
            while (scheduler.runNext(sliceEndMicros)) {}
        }
    }
}
