package dev.starling.kube.deadnode.marks.rules;

import dev.starling.kube.deadnode.hosts.HostProbeResult;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What {@link Marker} learns, to decide whether a node is dead and its Pods should be marked as not
 * ready: changes of the group, messages of other speakers, and the results of its own {@link
 * Action}s. The marker is pure, so these are all that it knows. The result of a probe, a question
 * or a list carries its request, by which the marker recognises one that is out of date.
 */
public sealed interface MarkerInput {
  /** The nodes or the Services that opt in have changed. */
  record ScopeChanged(Scope scope) implements MarkerInput {}

  /** A new view, with the nodes of its members, oldest first. */
  record ViewInstalled(List<String> nodes) implements MarkerInput {}

  /** The failure detector suspects a member, or takes that back. */
  record Suspected(String node, boolean suspected) implements MarkerInput {}

  /** A node's kernel has reported its speaker's port closed. */
  record PortClosed(String node) implements MarkerInput {}

  /** A node has a new speaker, as after a reboot. */
  record Restarted(String node) implements MarkerInput {}

  /** Inputs were lost, so the causes of the current departures are not known. */
  record Overflow() implements MarkerInput {}

  /** The leader wants this speaker's testimony. */
  record Asked(String node) implements MarkerInput {}

  /** Another member follows these marks. */
  record Shared(NodeMarks marks) implements MarkerInput {}

  /** A probe has ended. */
  record Probed(Action.ProbeHost request, HostProbeResult result) implements MarkerInput {}

  /** The answers of the other members that gave one. */
  record Testified(Action.Ask request, List<Testimony> answers) implements MarkerInput {}

  /** All slices of the requested namespaces. */
  record Listed(Action.ListSlices request, List<Slice> slices) implements MarkerInput {}

  /** The slices could not be listed. */
  record ListFailed(Action.ListSlices request, String why) implements MarkerInput {}

  /** A write has ended; {@code why} explains any result but MARKED. */
  record Written(Action.Mark request, WriteResult result, String why) implements MarkerInput {}

  /** The namespaces that lack the right; null if the API server did not answer. */
  record Reviewed(@Nullable Set<String> denied) implements MarkerInput {}
}
