/**
 * Gets the cluster key from its Secret. {@link dev.starling.kube.write.key.SecretWatch} hands each
 * new key to the running speaker. Where the speakers generate the key, it also fills an empty
 * Secret, so that an installation needs no key in its manifests. The rotation on a schedule is in
 * {@code write.rules}.
 */
@NullMarked
package dev.starling.kube.write.key;

import org.jspecify.annotations.NullMarked;
