/**
 * The watches and requests of {@code bgp.backend: frr-k8s}. With that backend, frr-k8s runs FRR on
 * each node, and a speaker announces routes by writing its node's {@code FRRConfiguration}. The
 * daemon's {@code FrrK8sWorker} passes what this package observes to the pure package {@code
 * rules}, and sends the write that results.
 */
@NullMarked
package dev.starling.kube.write.frrk8s;

import org.jspecify.annotations.NullMarked;
