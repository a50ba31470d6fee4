package dev.starling.chaos.bench;

import java.util.List;

/**
 * What is measured in the beds that all products have at the same time, in this order.
 *
 * @param restMinutes from the start until the idle time: a JVM compiles for its first minutes
 * @param loadMinutes how long at full load; 0 leaves it out
 * @param withResets the products whose open connections get a stall and a rollout
 * @param firstCuts how often each product is started anew, and gets its first power cut
 */
record SideBySide(double restMinutes, double loadMinutes, List<Product> withResets, int firstCuts) {
  /** The first cuts of a bench whose {@code --runs} count other faults. */
  static final int FEW_CUTS = 3;
}
