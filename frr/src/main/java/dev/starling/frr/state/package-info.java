/**
 * The state that FRR reports. Pure. A new BGP or BFD setting needs a case in
 * bgp-setting-cases.yaml, and Adaptation fits it to the node.
 */
@NullMarked
package dev.starling.frr.state;

import org.jspecify.annotations.NullMarked;
