/** The namespaces, speakers, applications and clients of one history, and its faults. */
@org.jspecify.annotations.NullMarked
package dev.starling.chaos.history.stage;
