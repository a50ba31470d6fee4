/** What the commands say about a service's {@code gateway}, through which its replies leave. */
@NullMarked
package dev.starling.cli.feature.gateway;

import org.jspecify.annotations.NullMarked;
