package dev.starling.kube.model;

import dev.starling.ipam.syntax.Copies;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * A node that may announce a Service, if it has a live speaker and a usable link.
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
