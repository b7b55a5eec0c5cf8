// SPDX-License-Identifier: Apache-2.0
package io.paxos.placement;

import io.paxos.model.CorruptValueException;
import io.paxos.model.HashSlotRange;
import io.paxos.model.Incarnation;
import java.nio.BufferUnderflowException;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.BiFunction;

/**
 * Encodes the commands and the snapshot of the placement ({@code docs/placement-format.md}). Both begin with a format
 * level. Decoding throws {@link CorruptValueException} for malformed bytes and for an unknown level.
 */
public final class PlacementCodec {
    private static final int LEVEL = 1;

    /** The level of plans and snapshots with more groups than level 1 allows. */
    private static final int LARGE_LEVEL = 2;

    /** The level of plans with splits, and of snapshots with a {@link Lineage}. */
    private static final int SPLIT_LEVEL = 3;

    /** The level of {@link PlacementCommand.EnableExchange}, and of all later snapshots. They are like level 3. */
    private static final int EXCHANGE_LEVEL = 4;

    private static final int PLAN = 1;
    private static final int REPORTS = 2;
    private static final int ENABLE_EXCHANGE = 3;

    private static final int FORMATTED = 1;
    private static final int SETTLED = 2;
    private static final int LEADS = 3;
    private static final int KEPT = 4;
    private static final int RESTORED = 5;
    private static final int REPLACED = 6;
    private static final int ADVERTISED = 7;
    private static final int HOLDS = 8;
    private static final int FORKED = 9;
    private static final int SPLIT_FAILED = 10;

    private PlacementCodec() {}

    public static byte[] encode(PlacementCommand command) {
        PlacementWriter out = new PlacementWriter();
        if (command instanceof Plan plan) {
            boolean hasSplits = !plan.splits().isEmpty();
            out.u8(hasSplits ? SPLIT_LEVEL : plan.isLarge() ? LARGE_LEVEL : LEVEL);
            out.u8(PLAN).u64(plan.baseVersion()).optional(plan.settings(), out::settings);
            out.list(plan.hosts(), out::host).list(plan.replacedHosts(), out::node);
            if (plan.isLarge() || hasSplits) {
                PackedEdits.write(plan.edits(), out);
            } else {
                out.list(
                        plan.edits(),
                        edit -> out.u32(edit.group()).constant(edit.kind()).list(edit.hosts(), out::node));
            }
            if (hasSplits) {
                out.flag(plan.isLarge());
                out.list(
                        plan.splits(),
                        order -> out.u32(order.parent()).u32(order.child()).u32(order.boundary()));
            }
        } else if (command instanceof PlacementCommand.Reports reports) {
            out.u8(LEVEL).u8(REPORTS).list(reports.reports(), report -> write(report, out));
        } else {
            out.u8(EXCHANGE_LEVEL).u8(ENABLE_EXCHANGE);
        }
        return out.toBytes();
    }

    private static void write(Report report, PlacementWriter out) {
        if (report instanceof Report.Formatted formatted) {
            out.u8(FORMATTED).assignment(formatted.assignment());
            out.u64(formatted.incarnation().bits()).foundingId(formatted.foundingId());
        } else if (report instanceof Report.Settled settled) {
            out.u8(SETTLED).u32(settled.group()).foundingId(settled.founding()).membership(settled.membership());
        } else if (report instanceof Report.Leads leads) {
            out.u8(LEADS).u32(leads.group()).foundingId(leads.founding()).ballot(leads.ballot());
        } else if (report instanceof Report.Kept kept) {
            out.u8(KEPT).assignment(kept.assignment());
        } else if (report instanceof Report.Restored restored) {
            out.u8(RESTORED).assignment(restored.assignment()).founding(restored.founding());
        } else if (report instanceof Report.Replaced replaced) {
            out.u8(REPLACED).node(replaced.host()).u64(replaced.order());
        } else if (report instanceof Report.Holds held) {
            out.u8(HOLDS)
                    .assignment(held.assignment())
                    .u64(held.incarnation().bits())
                    .holds(held.holds());
        } else if (report instanceof Report.Forked forked) {
            out.u8(FORKED).assignment(forked.assignment());
            out.u64(forked.incarnation().bits()).u64(forked.slot());
        } else if (report instanceof Report.SplitFailed failed) {
            out.u8(SPLIT_FAILED).assignment(failed.assignment()).text(failed.reason());
        } else {
            Report.Advertised advertised = (Report.Advertised) report;
            out.u8(ADVERTISED).node(advertised.host()).services(advertised.services());
        }
    }

    public static PlacementCommand decodeCommand(byte[] bytes) {
        return decode(bytes, (in, level) -> {
            int kind = in.u8();
            if (kind == PLAN && level <= SPLIT_LEVEL) {
                return readPlan(in, level);
            }
            if (kind == ENABLE_EXCHANGE && level == EXCHANGE_LEVEL) {
                return new PlacementCommand.EnableExchange();
            }
            if (kind != REPORTS || level != LEVEL) {
                throw new IllegalArgumentException("unknown kind of command");
            }
            return new PlacementCommand.Reports(in.list(() -> readReport(in)));
        });
    }

    private static Plan readPlan(PlacementReader in, int level) {
        Plan plan = new Plan(
                in.u64(),
                in.optional(in::settings),
                in.list(in::host),
                in.list(in::node),
                level == LEVEL ? in.list(() -> readEdit(in)) : PackedEdits.read(in),
                level == SPLIT_LEVEL ? in.flag() : level == LARGE_LEVEL,
                level == SPLIT_LEVEL ? in.list(() -> new Plan.SplitOrder(in.u32(), in.u32(), in.u32())) : List.of());
        if (level == SPLIT_LEVEL && plan.splits().isEmpty()) {
            throw new IllegalArgumentException("a plan of level " + level + " has no split");
        }
        return plan;
    }

    private static Plan.GroupEdit readEdit(PlacementReader in) {
        return new Plan.GroupEdit(in.u32(), in.constant(Plan.Kind.values()), in.list(in::node));
    }

    private static Report readReport(PlacementReader in) {
        return switch (in.u8()) {
            case FORMATTED -> new Report.Formatted(in.assignment(), new Incarnation(in.u64()), in.foundingId());
            case SETTLED -> new Report.Settled(in.u32(), in.foundingId(), in.membership());
            case LEADS -> new Report.Leads(in.u32(), in.foundingId(), in.ballot());
            case KEPT -> new Report.Kept(in.assignment());
            case RESTORED -> new Report.Restored(in.assignment(), in.founding());
            case REPLACED -> new Report.Replaced(in.node(), in.u64());
            case ADVERTISED -> new Report.Advertised(in.node(), in.services());
            case HOLDS -> new Report.Holds(in.assignment(), new Incarnation(in.u64()), in.holds());
            case FORKED -> new Report.Forked(in.assignment(), new Incarnation(in.u64()), in.u64());
            case SPLIT_FAILED -> new Report.SplitFailed(in.assignment(), in.text());
            default -> throw new IllegalArgumentException("unknown kind of report");
        };
    }

    public static byte[] encode(Placement placement) {
        int level = levelOf(placement);
        PlacementWriter out = new PlacementWriter().u8(level);
        out.u64(placement.revision()).u64(placement.planVersion()).optional(placement.settings(), out::settings);
        out.list(
                placement.hosts().values(),
                host -> out.host(host.plan()).u64(host.replaceOrder()).services(host.services()));
        out.list(placement.groups().values(), group -> {
            write(group, out);
            if (level >= SPLIT_LEVEL) {
                out.lineage(group.lineage());
            }
        });
        return out.list(placement.formerHosts(), out::node)
                .list(placement.deletedGroups(), out::u32)
                .toBytes();
    }

    private static int levelOf(Placement placement) {
        if (placement.hasExchange()) {
            return EXCHANGE_LEVEL;
        }
        return placement.hasSplits() ? SPLIT_LEVEL : placement.isLarge() ? LARGE_LEVEL : LEVEL;
    }

    private static void write(GroupRecord group, PlacementWriter out) {
        out.u32(group.number())
                .u32(group.hashSlots().first())
                .u32(group.hashSlots().count());
        out.constant(group.phase()).list(group.target(), out::node).flag(group.isPinned());
        out.optional(group.log(), log -> out.founding(log.founding())
                .membership(log.settled())
                .ballot(log.leader())
                .holdNames(log.abandonedHolds()));
        out.list(group.replicas().entrySet(), replica -> out.node(replica.getKey())
                .u64(replica.getValue().assignment())
                .u64(replica.getValue().incarnation().bits())
                .holds(replica.getValue().holds()));
    }

    public static Placement decodePlacement(byte[] bytes) {
        return decode(
                bytes,
                (in, level) -> new Placement(
                        in.u64(),
                        in.u64(),
                        in.optional(in::settings),
                        in.map(() -> {
                            HostRecord host = new HostRecord(in.host(), in.u64(), in.services());
                            return Map.entry(host.node(), host);
                        }),
                        in.map(() -> {
                            GroupRecord group = readGroup(in, level);
                            return Map.entry(group.number(), group);
                        }),
                        new TreeSet<>(in.list(in::node)),
                        new TreeSet<>(in.list(in::u32)),
                        level == EXCHANGE_LEVEL));
    }

    private static GroupRecord readGroup(PlacementReader in, int level) {
        return new GroupRecord(
                in.u32(),
                new HashSlotRange(in.u32(), in.u32()),
                in.constant(GroupRecord.Phase.values()),
                in.list(in::node),
                in.flag(),
                in.optional(() -> new GroupRecord.Log(in.founding(), in.membership(), in.ballot(), in.holdNames())),
                in.map(() -> Map.entry(in.node(), new ReplicaRecord(in.u64(), new Incarnation(in.u64()), in.holds()))),
                level >= SPLIT_LEVEL ? in.lineage() : Lineage.NONE);
    }

    private static <T> T decode(byte[] bytes, BiFunction<PlacementReader, Integer, T> body) {
        try {
            PlacementReader in = new PlacementReader(bytes);
            int level = in.u8();
            if (level < LEVEL || level > EXCHANGE_LEVEL) {
                throw new IllegalArgumentException("format level " + level + " is unknown to this release");
            }
            T result = body.apply(in, level);
            in.requireEnd();
            return result;
        } catch (BufferUnderflowException cutShort) {
            throw new CorruptValueException("placement: the bytes end too early");
        } catch (IllegalArgumentException malformed) {
            throw new CorruptValueException("placement: " + malformed.getMessage());
        }
    }
}
