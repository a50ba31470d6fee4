/** Gathers the facts for {@code starling doctor} from the kernel and the network. */
@NullMarked
package dev.starling.cli.doctor.survey;

import org.jspecify.annotations.NullMarked;
