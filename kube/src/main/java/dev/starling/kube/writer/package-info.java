/**
 * Performs the writes of {@code kube.writes}, one at a time on a background thread, and interprets
 * the responses. {@link dev.starling.kube.writer.ApiCalls} keeps fabric8 out of it.
 */
@NullMarked
package dev.starling.kube.writer;

import org.jspecify.annotations.NullMarked;
