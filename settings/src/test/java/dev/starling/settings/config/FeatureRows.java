package dev.starling.settings.config;

import static org.assertj.core.api.Assertions.assertThat;

/** Checks the rows that an optional feature adds to the table of settings. */
public final class FeatureRows {
  private FeatureRows() {}

  /** Asserts that the example files of the feature's tests use each of its settings. */
  public static void assertAllUsed(SettingsFeature feature, String files) {
    var edits = new TableEdits();
    feature.editTable(edits);
    assertThat(edits.addedRows())
        .isNotEmpty()
        .allSatisfy(row -> assertThat(files).contains(row.name() + ":"));
  }
}
