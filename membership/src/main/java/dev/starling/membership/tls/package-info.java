/** Client certificates from PEM files, for health checks and for the Kubernetes API. */
@NullMarked
package dev.starling.membership.tls;

import org.jspecify.annotations.NullMarked;
