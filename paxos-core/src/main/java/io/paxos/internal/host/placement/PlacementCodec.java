// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.placement;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.internal.base.AllowedRange;
import io.paxos.model.CorruptValueException;
import io.paxos.model.HashSlotRange;
import io.paxos.model.HashSlots;
import io.paxos.model.Incarnation;
import java.nio.BufferUnderflowException;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.BiFunction;

/**
 * Encodes the commands and the snapshot of the placement ({@code docs/reference/placement-format.md}). Both begin with
 * a format level. Decoding throws {@link CorruptValueException} for malformed bytes and for an unknown level.
 */
public final class PlacementCodec {
    private static final int LEVEL = 1;

    /** The level for more groups, splits, witnesses and the exchange. It is used only where they need it. */
    private static final int LEVEL_2 = 2;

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
            write(plan, out);
        } else if (command instanceof PlacementCommand.Reports reports) {
            out.u8(LEVEL).u8(REPORTS).list(reports.reports(), report -> write(report, out));
        } else {
            out.u8(LEVEL_2).u8(ENABLE_EXCHANGE);
        }
        return out.toBytes();
    }

    private static void write(Plan plan, PlacementWriter out) {
        boolean isLevel2 = plan.needsLevel2();
        out.u8(isLevel2 ? LEVEL_2 : LEVEL).u8(PLAN).u64(plan.baseVersion()).optional(plan.settings(), out::settings);
        out.list(plan.hosts(), host -> out.host(host, isLevel2)).list(plan.replacedHosts(), out::node);
        if (isLevel2) {
            PackedEdits.write(plan.edits(), out);
            out.flag(plan.isLarge());
            out.list(
                    plan.splits(),
                    order -> out.u32(order.parent()).u32(order.child()).u32(order.boundary()));
            out.optional(plan.groupsWanted(), out::u32);
        } else {
            out.list(
                    plan.edits(),
                    edit -> out.u32(edit.group()).constant(edit.kind()).list(edit.hosts(), out::node));
        }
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
            out.u8(SPLIT_FAILED)
                    .assignment(failed.assignment())
                    .text(failed.reason())
                    .flag(failed.isTransient());
        } else {
            Report.Advertised advertised = (Report.Advertised) report;
            out.u8(ADVERTISED).node(advertised.host()).services(advertised.services());
        }
    }

    public static PlacementCommand decodeCommand(byte[] bytes) {
        return decode(bytes, (in, isLevel2) -> {
            int kind = in.u8();
            if (kind == PLAN) {
                return readPlan(in, isLevel2);
            }
            if (kind == ENABLE_EXCHANGE && isLevel2) {
                return new PlacementCommand.EnableExchange();
            }
            if (kind != REPORTS || isLevel2) {
                throw new IllegalArgumentException("unknown kind of command");
            }
            return new PlacementCommand.Reports(in.list(() -> readReport(in)));
        });
    }

    private static Plan readPlan(PlacementReader in, boolean isLevel2) {
        Plan plan = new Plan(
                in.u64(),
                in.optional(in::settings),
                in.list(() -> in.host(isLevel2)),
                in.list(in::node),
                isLevel2 ? PackedEdits.read(in) : in.list(() -> readEdit(in)),
                isLevel2 && in.flag(),
                isLevel2 ? in.list(() -> new Plan.SplitOrder(in.u32(), in.u32(), in.u32())) : List.of(),
                isLevel2 ? in.optional(in::u32) : null);
        requireLevel(isLevel2, plan.needsLevel2());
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
            case SPLIT_FAILED -> new Report.SplitFailed(in.assignment(), in.text(), in.flag());
            default -> throw new IllegalArgumentException("unknown kind of report");
        };
    }

    public static byte[] encode(Placement placement) {
        boolean isLevel2 = placement.needsLevel2();
        PlacementWriter out = new PlacementWriter().u8(isLevel2 ? LEVEL_2 : LEVEL);
        out.u64(placement.revision()).u64(placement.planVersion()).optional(placement.settings(), out::settings);
        out.list(
                placement.hosts().values(),
                host -> out.host(host.plan(), isLevel2).u64(host.replaceOrder()).services(host.services()));
        out.list(placement.groups().values(), group -> {
            write(group, out);
            if (isLevel2) {
                out.lineage(group.lineage());
            }
        });
        out.list(placement.formerHosts(), out::node).list(placement.deletedGroups(), out::u32);
        if (isLevel2) {
            out.flag(placement.hasExchange()).u32(placement.groupsWanted());
        }
        return out.toBytes();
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
        return decode(bytes, PlacementCodec::readPlacement);
    }

    private static Placement readPlacement(PlacementReader in, boolean isLevel2) {
        var placement = new Placement(
                in.u64(),
                in.u64(),
                in.optional(in::settings),
                in.map(() -> {
                    HostRecord host = new HostRecord(in.host(isLevel2), in.u64(), in.services());
                    return Map.entry(host.node(), host);
                }),
                in.map(() -> {
                    GroupRecord group = readGroup(in, isLevel2);
                    return Map.entry(group.number(), group);
                }),
                new TreeSet<>(in.list(in::node)),
                new TreeSet<>(in.list(in::u32)),
                isLevel2 && in.flag(),
                isLevel2 ? (int) AllowedRange.require("wanted groups", in.u32(), 0, HashSlots.COUNT) : 0);
        requireLevel(isLevel2, placement.needsLevel2());
        return placement;
    }

    private static void requireLevel(boolean isLevel2, boolean needsLevel2) {
        checkArgument(isLevel2 == needsLevel2, "the content does not match its format level");
    }

    private static GroupRecord readGroup(PlacementReader in, boolean isLevel2) {
        return new GroupRecord(
                in.u32(),
                new HashSlotRange(in.u32(), in.u32()),
                in.constant(GroupRecord.Phase.values()),
                in.list(in::node),
                in.flag(),
                in.optional(() -> new GroupRecord.Log(in.founding(), in.membership(), in.ballot(), in.holdNames())),
                in.map(() -> Map.entry(in.node(), new ReplicaRecord(in.u64(), new Incarnation(in.u64()), in.holds()))),
                isLevel2 ? in.lineage() : Lineage.NONE);
    }

    private static <T> T decode(byte[] bytes, BiFunction<PlacementReader, Boolean, T> body) {
        try {
            PlacementReader in = new PlacementReader(bytes);
            int level = in.u8();
            if (level != LEVEL && level != LEVEL_2) {
                throw new IllegalArgumentException("format level " + level + " is unknown to this release");
            }
            T result = body.apply(in, level == LEVEL_2);
            in.requireEnd();
            return result;
        } catch (BufferUnderflowException cutShort) {
            throw new CorruptValueException("placement: the bytes end too early");
        } catch (IllegalArgumentException malformed) {
            throw new CorruptValueException("placement: " + malformed.getMessage());
        }
    }
}
