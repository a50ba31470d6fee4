/** Watches the Secret with the cluster key, and writes the first key into an empty Secret. */
@NullMarked
package dev.starling.kube.write.key;

import org.jspecify.annotations.NullMarked;
