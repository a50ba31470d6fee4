package dev.starling.settings.config.bgp;

import dev.starling.core.step.bgpplan.ClusterSettings.LabelTerm;
import dev.starling.settings.config.Value;
import dev.starling.settings.config.yaml.Faults;
import dev.starling.settings.config.yaml.YamlNode;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads node selectors, and the keys of labels and annotations. */
final class LabelReader {
  private static final String NAME = "[A-Za-z0-9](?:[-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?";
  private static final String KEY = "(?:[a-z0-9](?:[-a-z0-9.]{0,251}[a-z0-9])?/)?" + NAME;
  private static final Pattern TERM =
      Pattern.compile("(!?)(%s)(?: *(==?|!=) *((?:%s)?))?".formatted(KEY, NAME));

  private LabelReader() {}

  static @Nullable String key(Value given) {
    String key = given.text("the key of a label or an annotation");
    if (key != null && !key.matches(KEY)) {
      given.refuse("is not a label or annotation key", "give one such as example.com/peer-ip");
      return null;
    }
    return key;
  }

  /** Returns the terms; none if the setting is absent. */
  static List<LabelTerm> selector(Value given) {
    List<LabelTerm> terms = new ArrayList<>();
    if (given.node() instanceof YamlNode.Entries map) {
      if (map.entries().size() > given.setting().max()) {
        given.fault("has too many labels", "give at most " + given.setting().max());
      }
      for (YamlNode.Entry entry : map.entries()) {
        String value = given.part(entry.value(), "").word("the value of a label");
        add(
            value == null ? null : entry.key().text() + "=" + value,
            given.part(entry.key(), ""),
            terms);
      }
    } else {
      for (Value item : given.unnumberedItems()) {
        add(item.word("a term such as rack=a"), item, terms);
      }
    }
    return List.copyOf(terms);
  }

  private static void add(@Nullable String text, Value item, List<LabelTerm> terms) {
    if (text == null) {
      return;
    }
    Matcher term = TERM.matcher(text);
    if (!term.matches() || (text.startsWith("!") && term.group(3) != null)) {
      item.fault(
          Faults.shown(text) + " is not a selector term",
          "give key=value, key!=value, key or \"!key\", without spaces");
      return;
    }
    terms.add(new LabelTerm(term.group(2), term.group(4), text.contains("!")));
  }
}
