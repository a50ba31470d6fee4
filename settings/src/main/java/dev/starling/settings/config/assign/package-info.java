/** The settings for assigning IPs to Services on Kubernetes, and for generating the key. */
@NullMarked
package dev.starling.settings.config.assign;

import org.jspecify.annotations.NullMarked;
