/** What a history is made of: settings and faults, drawn from a seed or written down. */
@org.jspecify.annotations.NullMarked
package dev.starling.histories.script;
