/** The files of a speaker that holds the address of a Kubernetes API server. */
@NullMarked
package dev.starling.kube.pod.manifest;

import org.jspecify.annotations.NullMarked;
