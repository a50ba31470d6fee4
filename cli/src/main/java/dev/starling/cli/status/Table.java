package dev.starling.cli.status;

import dev.starling.status.answer.SafeText;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Rows of text in aligned columns, fit for a terminal whatever the text. */
public final class Table {
  private static final String GAP = "  ";

  private final List<List<String>> rows = new ArrayList<>();

  public Table(String... heads) {
    rows.add(List.of(heads));
  }

  /** Adds a row. A cell that is null stays empty. */
  public void row(@Nullable Object... cells) {
    rows.add(Arrays.stream(cells).map(cell -> shown(Objects.toString(cell, ""))).toList());
  }

  /** Counts in a last row those of {@code total} items that have no row. */
  Table withRestOf(long total) {
    long more = total - (rows.size() - 1);
    if (more > 0) {
      row(Arrays.copyOf(new Object[] {"and " + more + " more"}, rows.getFirst().size()));
    }
    return this;
  }

  /** {@code text} with a ? for each character that a terminal would obey, or would not show. */
  public static String shown(String text) {
    return SafeText.shown(text);
  }

  /** Whether it has no row but the head. */
  boolean isEmpty() {
    return rows.size() == 1;
  }

  public void print(PrintWriter out) {
    int[] widths = new int[rows.getFirst().size()];
    for (List<String> row : rows) {
      for (int i = 0; i < widths.length; i++) {
        widths[i] = Math.max(widths[i], row.get(i).codePointCount(0, row.get(i).length()));
      }
    }
    for (List<String> row : rows) {
      StringBuilder line = new StringBuilder();
      for (int i = 0; i < widths.length; i++) {
        String cell = row.get(i);
        int pad = widths[i] - cell.codePointCount(0, cell.length());
        line.append(cell).append(" ".repeat(pad)).append(GAP);
      }
      out.println(line.toString().stripTrailing());
    }
  }
}
