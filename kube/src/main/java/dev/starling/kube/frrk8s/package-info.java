/** The watches and requests of the backend frr-k8s. */
@NullMarked
package dev.starling.kube.frrk8s;

import org.jspecify.annotations.NullMarked;
