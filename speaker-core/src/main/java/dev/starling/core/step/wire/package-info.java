/**
 * The messages between speakers as bytes. Pure.
 *
 * <p>Releases share a cluster during an upgrade, so the form of a message never changes ({@code
 * PeerMessageCodec}). A release adds data as <i>extension fields</i> of a description, which older
 * speakers skip, and says by its {@code Protocol} which rules it follows.
 */
@NullMarked
package dev.starling.core.step.wire;

import org.jspecify.annotations.NullMarked;
