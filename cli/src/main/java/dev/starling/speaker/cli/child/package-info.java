/** Runs other programs, such as kubectl and journalctl. */
@NullMarked
package dev.starling.speaker.cli.child;

import org.jspecify.annotations.NullMarked;
