/** Builds the HTTP client for an API server: credentials, trust and the route to it. */
@NullMarked
package dev.starling.kube.client.transport;

import org.jspecify.annotations.NullMarked;
