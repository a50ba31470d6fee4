/**
 * What a running speaker tells over HTTP: {@code /healthz}, {@code /readyz}, {@code /status} and
 * {@code /metrics}. It reads through suppliers, decides nothing and changes nothing.
 *
 * <p>A browser that asks for {@code /} gets the status page, whose files are in the resource folder
 * {@code page}.
 *
 * <p>{@code /healthz} and {@code /readyz} answer 200 {@code ok}, or 503 and one reason a line.
 *
 * <p>{@code /status} is one JSON object, {@link dev.starling.status.node.NodeStatus}.
 */
@NullMarked
package dev.starling.speaker.serve.http;

import org.jspecify.annotations.NullMarked;
