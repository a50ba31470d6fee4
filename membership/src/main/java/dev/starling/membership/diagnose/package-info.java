/**
 * Diagnoses why a peer is not in the group, for the operator. Pure. No decision depends on it,
 * because much of the evidence is not authenticated.
 */
@NullMarked
package dev.starling.membership.diagnose;

import org.jspecify.annotations.NullMarked;
