/** The search of {@code bin/search}. Only {@link dev.starling.chaos.search.Search} is not pure. */
@org.jspecify.annotations.NullMarked
package dev.starling.chaos.search;
