package dev.starling.kube.watch.readers;

import dev.starling.ipam.syntax.LabelSelector;
import dev.starling.ipam.syntax.LabelSelector.Requirement;
import dev.starling.kube.client.json.JsonStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * Reads a {@code LabelSelector}. A part of the wrong JSON type becomes an invalid requirement,
 * because dropping it would widen the selector.
 */
public final class SelectorReader {
  private static final Requirement UNREADABLE = new Requirement("", "", List.of());

  private SortedMap<String, String> labels = Collections.emptySortedMap();
  private final List<Requirement> expressions = new ArrayList<>();

  private SelectorReader() {}

  public static LabelSelector read(JsonParser json) throws IOException {
    SelectorReader reader = new SelectorReader();
    if (json.currentToken() == JsonToken.START_OBJECT) {
      JsonStream.object(json, reader::field);
    } else {
      reader.expressions.add(UNREADABLE);
    }
    return new LabelSelector(reader.labels, reader.expressions);
  }

  private void field(String name, JsonParser json) throws IOException {
    boolean missing = json.currentToken() == JsonToken.VALUE_NULL;
    switch (name) {
      case "matchLabels" -> {
        if (json.currentToken() == JsonToken.START_OBJECT) {
          readLabels(json);
        } else if (!missing) {
          expressions.add(UNREADABLE);
        }
      }
      case "matchExpressions" -> {
        if (json.currentToken() == JsonToken.START_ARRAY) {
          expressions.addAll(JsonStream.list(json, SelectorReader::requirement));
        } else if (!missing) {
          expressions.add(UNREADABLE);
        }
      }
      default -> {}
    }
  }

  private void readLabels(JsonParser json) throws IOException {
    int[] fields = {0};
    labels =
        JsonStream.map(
            json,
            _ -> {
              fields[0]++;
              return true;
            });
    if (labels.size() < fields[0]) {
      expressions.add(UNREADABLE);
    }
  }

  private static Requirement requirement(JsonParser json) throws IOException {
    String[] keyAndOperator = {"", ""};
    List<String> values = new ArrayList<>();
    JsonStream.object(
        json,
        (name, value) -> {
          switch (name) {
            case "key" -> keyAndOperator[0] = JsonStream.textOrEmpty(value);
            case "operator" -> keyAndOperator[1] = JsonStream.textOrEmpty(value);
            case "values" -> values.addAll(JsonStream.texts(value));
            default -> {}
          }
        });
    return new Requirement(keyAndOperator[0], keyAndOperator[1], values);
  }
}
