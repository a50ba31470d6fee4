/** The JSON that marking reads and writes. Pure. */
@NullMarked
package dev.starling.kube.deadnode.marks.json;

import org.jspecify.annotations.NullMarked;
