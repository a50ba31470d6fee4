/**
 * Decides what a speaker writes to the Kubernetes API server, and when: status objects and Events
 * that name each Service's owner, and the key in the Secret. A <i>status object</i> is MetalLB's
 * {@code ServiceL2Status} or {@code ServiceBGPStatus}.
 *
 * <p>{@link dev.starling.kube.write.rules.Registrar} receives the speaker's state and returns one
 * write at a time; {@code kube.write} performs it and returns the result. Behind it, {@code
 * Statuses}, {@code ServiceEvents} and {@code KeyRotation} fill one queue, {@code PendingWrites}.
 * Pure: the caller supplies the time and the API server's replies.
 */
@NullMarked
package dev.starling.kube.write.rules;

import org.jspecify.annotations.NullMarked;
