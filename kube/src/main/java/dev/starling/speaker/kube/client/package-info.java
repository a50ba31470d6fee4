/** Builds the HTTP client for an API server: credentials, trust and the route to it. */
@Internal
@NullMarked
package dev.starling.speaker.kube.client;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
