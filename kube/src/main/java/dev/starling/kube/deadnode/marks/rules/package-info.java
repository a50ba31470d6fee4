/**
 * Decides which Pods of a dead node are <i>marked</i>, which sets their condition {@code Ready} to
 * {@code False} (docs/guides/dead-nodes.md). Pure.
 *
 * <p>{@link dev.starling.kube.deadnode.marks.rules.Marker} is the entry, and {@code Guard} lists
 * the reasons not to mark. {@code PeerHost} judges whether a host is silent, {@code NodeAbsence}
 * gets a second speaker's confirmation, {@code PodSelection} picks the Pods, and {@code MarkLedger}
 * follows the marks afterwards.
 *
 * <p>A mark needs a missed probe 0.8 s after the failover, so that a pause of the switch causes
 * none.
 */
@NullMarked
package dev.starling.kube.deadnode.marks.rules;

import org.jspecify.annotations.NullMarked;
