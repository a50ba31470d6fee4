package dev.starling.kube.model;

import dev.starling.ipam.syntax.Copies;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * The terms on which a node may announce a Service, if it has a live speaker and a usable link. The
 * {@link Resolver} derives them from the advertisements that select the node, and the planner
 * passes them to the core's election.
 *
 * @param score the sum of the weights of its matching preferences; the highest wins
 * @param interfaces the interfaces to announce on; null for all. At least one must be usable,
 *     whereas MetalLB also elects a node that cannot answer
 */
public record Candidate(long score, @Nullable SortedSet<String> interfaces) {
  public Candidate {
    interfaces = interfaces == null ? null : Copies.set(interfaces);
  }
}
