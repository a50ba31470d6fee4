/**
 * Connects a speaker to Kubernetes. The packages follow the way of the data: {@code client}, {@code
 * watch}, {@code model}, {@code accept}, {@code plan} and {@code write}. {@code pipeline} joins
 * these stages, and {@code assign}, {@code deadnode} and {@code pod} stand beside them. The README
 * of the module has the map.
 */
@NullMarked
package dev.starling.kube;

import org.jspecify.annotations.NullMarked;
