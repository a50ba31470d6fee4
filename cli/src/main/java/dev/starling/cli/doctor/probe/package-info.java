/** Gathers the facts for {@code starling doctor} from the kernel and the network. */
@NullMarked
package dev.starling.cli.doctor.probe;

import org.jspecify.annotations.NullMarked;
