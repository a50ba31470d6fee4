/** What the commands say about the IPs that a hosting provider routes to their owner. */
@NullMarked
package dev.starling.cli.feature.provider;

import org.jspecify.annotations.NullMarked;
