/** Runs other programs, such as kubectl and journalctl. */
@NullMarked
package dev.starling.cli.child;

import org.jspecify.annotations.NullMarked;
