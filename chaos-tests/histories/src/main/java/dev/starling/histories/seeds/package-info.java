/** How many seeds each simulation runs, and which. */
@org.jspecify.annotations.NullMarked
package dev.starling.histories.seeds;
