package dev.starling.kube.deadnode.rules;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What {@link Marker} learns. */
public sealed interface Input {
  /** The nodes or the Services that opt in have changed. */
  record ScopeChanged(Scope scope) implements Input {}

  /** A new view, with the nodes of its members, oldest first. */
  record ViewInstalled(List<String> nodes) implements Input {}

  /** The failure detector suspects a member, or takes that back. */
  record Suspected(String node, boolean suspected) implements Input {}

  /** A node's kernel has reported its speaker's port closed. */
  record PortClosed(String node) implements Input {}

  /** A node has a new speaker, as after a reboot. */
  record Restarted(String node) implements Input {}

  /** Inputs were lost, so the causes of the current departures are not known. */
  record Overflow() implements Input {}

  /** The leader wants this speaker's testimony. */
  record Asked(String node) implements Input {}

  /** Another member follows these marks. */
  record Shared(NodeMarks marks) implements Input {}

  /** A probe has ended. */
  record Probed(Action.Probe request, ProbeResult result) implements Input {}

  /** The answers of the other members that gave one. */
  record Testified(Action.Ask request, List<Testimony> answers) implements Input {}

  /** All slices of the requested namespaces. */
  record Listed(Action.ListSlices request, List<Slice> slices) implements Input {}

  /** The slices could not be listed. */
  record ListFailed(Action.ListSlices request, String why) implements Input {}

  /** A write has ended; {@code why} explains any result but MARKED. */
  record Written(Action.Mark request, WriteResult result, String why) implements Input {}

  /** The namespaces that lack the right; null if the API server did not answer. */
  record Reviewed(@Nullable Set<String> denied) implements Input {}
}
