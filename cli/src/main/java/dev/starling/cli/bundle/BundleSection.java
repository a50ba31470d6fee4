package dev.starling.cli.bundle;

import java.util.concurrent.Callable;

/**
 * A section of a bundle.
 *
 * @param source returns the content. If it throws, the message says why the section is missing
 */
public record BundleSection(String title, Form form, Callable<String> source) {
  /** How the content is redacted and shortened. */
  public enum Form {
    TEXT,
    /** Text whose end matters most. */
    LOG,
    JSON,
    /** Settings that are already redacted. */
    SETTINGS,
    /** The bundle of a speaker. */
    BUNDLE
  }

  /** Returns a section of plain text. */
  public static BundleSection text(String title, Callable<String> source) {
    return new BundleSection(title, Form.TEXT, source);
  }
}
