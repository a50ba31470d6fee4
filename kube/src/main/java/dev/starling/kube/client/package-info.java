/**
 * Sends requests to the API server over one shared connection, and replaces that connection when it
 * dies. It knows no particular kind of object. Only this package and {@code transport} use fabric8.
 */
@NullMarked
package dev.starling.kube.client;

import org.jspecify.annotations.NullMarked;
