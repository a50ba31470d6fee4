/** What the verdict and {@code why} say of the IPs that a provider routes to their owner. */
@NullMarked
package dev.starling.status.provider;

import org.jspecify.annotations.NullMarked;
