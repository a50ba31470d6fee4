package dev.starling.speaker.core;

import dev.starling.membership.Problem;
import dev.starling.speaker.core.bgp.BgpAdvertiser;
import dev.starling.speaker.core.cluster.UniqueGuard;
import dev.starling.speaker.core.connections.Connections;
import dev.starling.speaker.core.damping.FailbackDamping;
import dev.starling.speaker.core.l2.L2Advertiser;
import dev.starling.speaker.core.linkcheck.LinkChecks;
import dev.starling.speaker.core.ownership.HeadStart;
import dev.starling.speaker.core.placement.Placement;
import dev.starling.speaker.core.restart.RestartGrace;
import dev.starling.speaker.core.servicelist.ServiceLists;
import dev.starling.speaker.core.spread.EvenSpread;
import dev.starling.speaker.core.stale.StalePlans;
import dev.starling.speaker.core.stall.StallGrace;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The parts that add a field to this speaker's description, and share its limited size. */
record DescriptionFields(
    LinkChecks linkChecks,
    ServiceLists serviceLists,
    Placement placement,
    BgpAdvertiser bgp,
    RestartGrace restarts,
    StallGrace stalls,
    FailbackDamping damping,
    StalePlans stale,
    Connections connections,
    HeadStart headStart) {
  /** Shortens the fields that list IPs, and returns the bytes that remain for the standing. */
  int fit() {
    int used =
        size(linkChecks.field())
            + size(serviceLists.field())
            + placement.challenges().bytesMax()
            + size(bgp.field())
            + size(stale.field())
            + size(damping.field())
            + size(headStart.field())
            + placement.seniorityBytesMax()
            + size(connections.paths().field())
            + size(stalls.field());
    return connections.fit(restarts.fit(ExtensionFields.BYTES_MAX - used));
  }

  private static int size(@Nullable List<Byte> field) {
    return field == null ? 0 : field.size();
  }

  /** Returns what these parts, and the three without a field of their own, have found. */
  Diagnosis diagnosis(UniqueGuard guard, EvenSpread spread, L2Advertiser l2) {
    List<Problem> problems = new ArrayList<>(linkChecks.problems());
    Stream.of(
            l2.problems(),
            placement.problems(),
            spread.problems(),
            bgp.problems(),
            guard.problems(),
            stale.problems(),
            connections.problems(),
            connections.paths().status().problems())
        .forEach(problems::addAll);
    return new Diagnosis(
        linkChecks.evidence(),
        problems,
        serviceLists.problems(),
        restarts.graces(),
        stalls.stalls(),
        connections.status(),
        damping.delays(),
        linkChecks.peerSubnets(),
        connections.paths().status());
  }

  SortedMap<Integer, List<Byte>> all() {
    SortedMap<Integer, List<Byte>> fields = new TreeMap<>();
    fields.put(FieldCodec.LINK_REPORTS, linkChecks.field());
    fields.compute(FieldCodec.SERVICE_LIST, (_, _) -> serviceLists.field());
    fields.compute(FieldCodec.STANDING, (_, _) -> placement.field());
    fields.compute(FieldCodec.HEALTH_CHALLENGES, (_, _) -> placement.challenges().field());
    fields.compute(FieldCodec.ROUTES, (_, _) -> bgp.field());
    fields.compute(FieldCodec.RESTART, (_, _) -> restarts.field());
    fields.compute(FieldCodec.STALL, (_, _) -> stalls.field());
    fields.compute(FieldCodec.SOURCE, (_, _) -> stale.field());
    fields.compute(FieldCodec.CONNECTIONS, (_, _) -> connections.field());
    fields.compute(FieldCodec.PATHS, (_, _) -> connections.paths().field());
    fields.compute(FieldCodec.SENIORITY, (_, _) -> placement.seniority());
    fields.compute(FieldCodec.CUT_OFF, (_, _) -> headStart.field());
    fields.compute(FieldCodec.DAMPING, (_, _) -> damping.field());
    return fields;
  }
}
