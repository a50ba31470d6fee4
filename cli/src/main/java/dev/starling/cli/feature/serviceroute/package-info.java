/** What the commands say about a service's {@code routes}, which its owner keeps in the kernel. */
@NullMarked
package dev.starling.cli.feature.serviceroute;

import org.jspecify.annotations.NullMarked;
