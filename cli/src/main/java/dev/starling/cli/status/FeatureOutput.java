package dev.starling.cli.status;

import dev.starling.status.cluster.Forecast;
import dev.starling.status.node.NodeStatus;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** What an optional feature adds to the output of {@code starling status} and {@code simulate}. */
public interface FeatureOutput {
  /** The output of a feature that adds nothing. */
  FeatureOutput NONE = new FeatureOutput() {};

  /** The rows of each table of {@code simulate} without {@code --all}. */
  int FORECAST_ROWS = 30;

  /** A word in a table, with its meaning for the legend. */
  record Term(String word, String meaning) {}

  /** Where a feature prints its part of the status. */
  interface Sheet {
    /** Whether the user has asked for every row, in place of a summary of long lists. */
    boolean listsAll();

    /** Prints a table, unless it has no row. */
    void section(Table table);

    void line(String name, String value);

    void explain(Term term);
  }

  /** Removes rows from one JSON list of the status. */
  interface Rows {
    /** {@code records} are those that the list {@code name} has given, in its order. */
    <T> void keep(String name, List<T> records, Predicate<T> wanted);
  }

  /** Prints the feature's tables, below those of the IPs and the primaries. */
  default void print(NodeStatus status, Sheet sheet) {}

  /** Returns the state of an IP that this node announces by the feature's means, or null. */
  default @Nullable Term announcedAs(NodeStatus.Ip ip) {
    return null;
  }

  /** Returns, by IP, the state of each IP that this node serves even if it is not the owner. */
  default Map<String, Term> served(NodeStatus status) {
    return Map.of();
  }

  /** Applies {@code --service}, {@code --node} and {@code --problems} to the feature's rows. */
  default void filter(NodeStatus status, StatusFilter filter, Rows rows) {}

  /** Returns the services of each of the feature's rows, which {@code --service} may name. */
  default List<String> services(NodeStatus status) {
    return List.of();
  }

  /** Returns the facts whose changes {@code --watch} prints, by name. */
  default Map<String, String> watched(NodeStatus status) {
    return Map.of();
  }

  /** Returns a clause for the first line of {@code simulate}, or null. */
  default @Nullable String headline(Forecast forecast) {
    return null;
  }

  /** Prints the feature's tables of {@code simulate}, below the moves. */
  default void printForecast(Forecast forecast, PrintWriter out) {}
}
