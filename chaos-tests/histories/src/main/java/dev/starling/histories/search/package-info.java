/**
 * The search of {@code bin/search}. Only {@link dev.starling.histories.search.Search} is not pure.
 */
@org.jspecify.annotations.NullMarked
package dev.starling.histories.search;
