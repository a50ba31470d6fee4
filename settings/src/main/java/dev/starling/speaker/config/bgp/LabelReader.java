package dev.starling.speaker.config.bgp;

import dev.starling.speaker.config.Fields;
import dev.starling.speaker.config.Setting;
import dev.starling.speaker.config.Values;
import dev.starling.speaker.config.yaml.Faults;
import dev.starling.speaker.config.yaml.YamlNode;
import dev.starling.speaker.core.bgp.plan.ClusterSettings.LabelTerm;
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

  private final Faults faults;
  private final Values values;

  LabelReader(Faults faults) {
    this.faults = faults;
    values = new Values(faults);
  }

  @Nullable String key(Fields fields, Setting setting) {
    String key = fields.text(setting, "the key of a label or an annotation");
    if (key != null && !key.matches(KEY)) {
      fields.refuse(setting, "is no key of Kubernetes", "give one such as example.com/peer-ip");
      return null;
    }
    return key;
  }

  /** Returns the terms; none if the setting is absent. */
  List<LabelTerm> selector(Fields fields, Setting setting) {
    List<LabelTerm> terms = new ArrayList<>();
    String path = fields.path(setting);
    if (fields.node(setting) instanceof YamlNode.Entries map) {
      if (map.entries().size() > setting.max()) {
        fields.fault(setting, "has too many labels", "give at most " + setting.max());
      }
      for (YamlNode.Entry entry : map.entries()) {
        String value = values.word(entry.value(), path, "the value of a label");
        add(value == null ? null : entry.key().text() + "=" + value, entry.key(), path, terms);
      }
    } else {
      for (YamlNode item : fields.items(setting)) {
        add(values.word(item, path, "a term such as rack=a"), item, path, terms);
      }
    }
    return List.copyOf(terms);
  }

  private void add(@Nullable String text, YamlNode node, String path, List<LabelTerm> terms) {
    if (text == null) {
      return;
    }
    Matcher term = TERM.matcher(text);
    if (!term.matches() || (text.startsWith("!") && term.group(3) != null)) {
      faults.add(
          node,
          path,
          Faults.shown(text) + " is no term of a selector",
          "give key=value, key!=value, key or \"!key\", without spaces");
      return;
    }
    terms.add(new LabelTerm(term.group(2), term.group(4), text.contains("!")));
  }
}
