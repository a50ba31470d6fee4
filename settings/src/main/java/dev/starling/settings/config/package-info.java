/**
 * The settings of a speaker: the table of them, and how a YAML file becomes a {@link
 * dev.starling.settings.config.SpeakerSettings} or a list of everything that is wrong with it.
 * Pure: text comes in, and reading the file is somebody else's job.
 *
 * <p>A misread file can give an IP two owners, so only forms with one meaning are accepted. A blank
 * {@code cluster}, for example, is a fault: with the default name the node would run alone.
 */
@NullMarked
package dev.starling.settings.config;

import org.jspecify.annotations.NullMarked;
