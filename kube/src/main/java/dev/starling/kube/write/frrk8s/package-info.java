/** The watches and requests of the backend frr-k8s. */
@NullMarked
package dev.starling.kube.write.frrk8s;

import org.jspecify.annotations.NullMarked;
