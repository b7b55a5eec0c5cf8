// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.placement;

import static io.paxos.internal.base.Checks.checkArgument;
import static io.paxos.internal.host.placement.PlacementFields.getAssignment;
import static io.paxos.internal.host.placement.PlacementFields.getBallot;
import static io.paxos.internal.host.placement.PlacementFields.getFounding;
import static io.paxos.internal.host.placement.PlacementFields.getHolds;
import static io.paxos.internal.host.placement.PlacementFields.getHost;
import static io.paxos.internal.host.placement.PlacementFields.getLineage;
import static io.paxos.internal.host.placement.PlacementFields.getLog;
import static io.paxos.internal.host.placement.PlacementFields.getMap;
import static io.paxos.internal.host.placement.PlacementFields.getRange;
import static io.paxos.internal.host.placement.PlacementFields.getServices;
import static io.paxos.internal.host.placement.PlacementFields.getSettings;
import static io.paxos.internal.host.placement.PlacementFields.putAssignment;
import static io.paxos.internal.host.placement.PlacementFields.putBallot;
import static io.paxos.internal.host.placement.PlacementFields.putFounding;
import static io.paxos.internal.host.placement.PlacementFields.putHolds;
import static io.paxos.internal.host.placement.PlacementFields.putHost;
import static io.paxos.internal.host.placement.PlacementFields.putLineage;
import static io.paxos.internal.host.placement.PlacementFields.putLog;
import static io.paxos.internal.host.placement.PlacementFields.putRange;
import static io.paxos.internal.host.placement.PlacementFields.putServices;
import static io.paxos.internal.host.placement.PlacementFields.putSettings;

import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.base.FieldBuffer;
import io.paxos.internal.model.CorruptValueException;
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
        FieldBuffer out = FieldBuffer.empty();
        if (command instanceof Plan plan) {
            write(plan, out);
        } else if (command instanceof PlacementCommand.Reports reports) {
            out.putByte(LEVEL).putByte(REPORTS).putList(reports.reports(), report -> write(report, out));
        } else {
            out.putByte(LEVEL_2).putByte(ENABLE_EXCHANGE);
        }
        return out.toArray();
    }

    private static void write(Plan plan, FieldBuffer out) {
        boolean isLevel2 = plan.needsLevel2();
        out.putByte(isLevel2 ? LEVEL_2 : LEVEL).putByte(PLAN).putLong(plan.baseVersion());
        putSettings(out, plan.settings());
        out.putList(plan.hosts(), host -> putHost(out, host, isLevel2)).putList(plan.replacedHosts(), out::putNode);
        if (isLevel2) {
            PackedEdits.write(plan.edits(), out);
            out.putBoolean(plan.isLarge());
            out.putList(
                    plan.splits(),
                    order -> out.putInt(order.parent()).putInt(order.child()).putInt(order.boundary()));
            out.putOptional(plan.groupsWanted(), out::putInt);
        } else {
            out.putList(
                    plan.edits(),
                    edit -> out.putInt(edit.group()).putConstant(edit.kind()).putList(edit.hosts(), out::putNode));
        }
    }

    private static void write(Report report, FieldBuffer out) {
        switch (report) {
            case Report.Formatted formatted -> {
                putAssignment(out.putByte(FORMATTED), formatted.assignment());
                out.putLong(formatted.incarnation().bits()).putFounding(formatted.foundingId());
            }
            case Report.Settled settled -> {
                out.putByte(SETTLED).putInt(settled.group()).putFounding(settled.founding());
                out.putMembership(settled.membership());
            }
            case Report.Leads leads -> {
                out.putByte(LEADS).putInt(leads.group()).putFounding(leads.founding());
                putBallot(out, leads.ballot());
            }
            case Report.Kept kept -> putAssignment(out.putByte(KEPT), kept.assignment());
            case Report.Restored restored -> {
                putAssignment(out.putByte(RESTORED), restored.assignment());
                putFounding(out, restored.founding());
            }
            case Report.Replaced replaced ->
                out.putByte(REPLACED).putNode(replaced.host()).putLong(replaced.order());
            case Report.Holds held -> {
                putAssignment(out.putByte(HOLDS), held.assignment());
                putHolds(out.putLong(held.incarnation().bits()), held.holds());
            }
            case Report.Forked forked -> {
                putAssignment(out.putByte(FORKED), forked.assignment());
                out.putLong(forked.incarnation().bits()).putLong(forked.slot());
            }
            case Report.SplitFailed failed -> {
                putAssignment(out.putByte(SPLIT_FAILED), failed.assignment());
                out.putText(failed.reason()).putBoolean(failed.isTransient());
            }
            default -> {
                Report.Advertised advertised = (Report.Advertised) report;
                putServices(out.putByte(ADVERTISED).putNode(advertised.host()), advertised.services());
            }
        }
    }

    public static PlacementCommand decodeCommand(byte[] bytes) {
        return decode(bytes, (in, isLevel2) -> {
            int kind = in.getByte();
            if (kind == PLAN) {
                return readPlan(in, isLevel2);
            }
            if (kind == ENABLE_EXCHANGE && isLevel2) {
                return new PlacementCommand.EnableExchange();
            }
            checkArgument(kind == REPORTS && !isLevel2, "unknown kind of command");
            return new PlacementCommand.Reports(in.getList(() -> readReport(in)));
        });
    }

    private static Plan readPlan(FieldBuffer in, boolean isLevel2) {
        Plan plan = new Plan(
                in.getLong(),
                getSettings(in),
                in.getList(() -> getHost(in, isLevel2)),
                in.getList(in::getNode),
                isLevel2 ? PackedEdits.read(in) : in.getList(() -> readEdit(in)),
                isLevel2 && in.getBoolean(),
                isLevel2 ? in.getList(() -> new Plan.SplitOrder(in.getInt(), in.getInt(), in.getInt())) : List.of(),
                isLevel2 ? in.getOptional(in::getInt) : null);
        requireLevel(isLevel2, plan.needsLevel2());
        return plan;
    }

    private static Plan.GroupEdit readEdit(FieldBuffer in) {
        return new Plan.GroupEdit(in.getInt(), in.getConstant(Plan.Kind.values()), in.getList(in::getNode));
    }

    private static Report readReport(FieldBuffer in) {
        return switch (in.getByte()) {
            case FORMATTED -> new Report.Formatted(getAssignment(in), new Incarnation(in.getLong()), in.getFounding());
            case SETTLED -> new Report.Settled(in.getInt(), in.getFounding(), in.getMembership());
            case LEADS -> new Report.Leads(in.getInt(), in.getFounding(), getBallot(in));
            case KEPT -> new Report.Kept(getAssignment(in));
            case RESTORED -> new Report.Restored(getAssignment(in), getFounding(in));
            case REPLACED -> new Report.Replaced(in.getNode(), in.getLong());
            case ADVERTISED -> new Report.Advertised(in.getNode(), getServices(in));
            case HOLDS -> new Report.Holds(getAssignment(in), new Incarnation(in.getLong()), getHolds(in));
            case FORKED -> new Report.Forked(getAssignment(in), new Incarnation(in.getLong()), in.getLong());
            case SPLIT_FAILED -> new Report.SplitFailed(getAssignment(in), in.getText(), in.getBoolean());
            default -> throw new IllegalArgumentException("unknown kind of report");
        };
    }

    public static byte[] encode(Placement placement) {
        boolean isLevel2 = placement.needsLevel2();
        FieldBuffer out = FieldBuffer.empty().putByte(isLevel2 ? LEVEL_2 : LEVEL);
        out.putLong(placement.revision()).putLong(placement.planVersion());
        putSettings(out, placement.settings());
        out.putList(placement.hosts().values(), host -> {
            putHost(out, host.plan(), isLevel2).putLong(host.replaceOrder());
            putServices(out, host.services());
        });
        out.putList(placement.groups().values(), group -> {
            write(group, out);
            if (isLevel2) {
                putLineage(out, group.lineage());
            }
        });
        out.putList(placement.formerHosts(), out::putNode).putList(placement.deletedGroups(), out::putInt);
        if (isLevel2) {
            out.putBoolean(placement.hasExchange()).putInt(placement.groupsWanted());
        }
        return out.toArray();
    }

    private static void write(GroupRecord group, FieldBuffer out) {
        putRange(out.putInt(group.number()), group.hashSlots()).putConstant(group.phase());
        out.putList(group.target(), out::putNode).putBoolean(group.isPinned());
        out.putOptional(group.log(), log -> putLog(out, log));
        out.putList(group.replicas().entrySet(), entry -> {
            ReplicaRecord replica = entry.getValue();
            out.putNode(entry.getKey()).putLong(replica.assignment());
            putHolds(out.putLong(replica.incarnation().bits()), replica.holds());
        });
    }

    public static Placement decodePlacement(byte[] bytes) {
        return decode(bytes, PlacementCodec::readPlacement);
    }

    private static Placement readPlacement(FieldBuffer in, boolean isLevel2) {
        var placement = new Placement(
                in.getLong(),
                in.getLong(),
                getSettings(in),
                getMap(in, () -> {
                    HostRecord host = new HostRecord(getHost(in, isLevel2), in.getLong(), getServices(in));
                    return Map.entry(host.node(), host);
                }),
                getMap(in, () -> {
                    GroupRecord group = readGroup(in, isLevel2);
                    return Map.entry(group.number(), group);
                }),
                new TreeSet<>(in.getList(in::getNode)),
                new TreeSet<>(in.getList(in::getInt)),
                isLevel2 && in.getBoolean(),
                isLevel2 ? (int) AllowedRange.require("wanted groups", in.getInt(), 0, HashSlots.COUNT) : 0);
        requireLevel(isLevel2, placement.needsLevel2());
        return placement;
    }

    private static void requireLevel(boolean isLevel2, boolean needsLevel2) {
        checkArgument(isLevel2 == needsLevel2, "the content does not match its format level");
    }

    private static GroupRecord readGroup(FieldBuffer in, boolean isLevel2) {
        return new GroupRecord(
                in.getInt(),
                getRange(in),
                in.getConstant(GroupRecord.Phase.values()),
                in.getList(in::getNode),
                in.getBoolean(),
                in.getOptional(() -> getLog(in)),
                getMap(
                        in,
                        () -> Map.entry(
                                in.getNode(),
                                new ReplicaRecord(in.getLong(), new Incarnation(in.getLong()), getHolds(in)))),
                isLevel2 ? getLineage(in) : Lineage.NONE);
    }

    private static <T> T decode(byte[] bytes, BiFunction<FieldBuffer, Boolean, T> body) {
        try {
            FieldBuffer in = FieldBuffer.wrap(bytes);
            int level = in.getByte();
            checkArgument(level == LEVEL || level == LEVEL_2, "format level " + level + " is unknown to this release");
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
