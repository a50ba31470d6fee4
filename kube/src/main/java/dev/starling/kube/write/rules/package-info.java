/**
 * Decides what a speaker writes to the Kubernetes API server, and when: status objects and Events
 * that name each Service's owner, and the key in the Secret. {@link
 * dev.starling.kube.write.rules.Registrar} receives the speaker's state and returns one write at a
 * time; {@code kube.write} performs it and returns the result. Pure: the caller supplies the time
 * and the API server's replies.
 */
@NullMarked
package dev.starling.kube.write.rules;

import org.jspecify.annotations.NullMarked;
