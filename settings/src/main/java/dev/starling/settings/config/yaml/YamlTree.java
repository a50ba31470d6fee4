package dev.starling.settings.config.yaml;

import dev.starling.settings.config.Encodings;
import dev.starling.settings.config.Fault;
import dev.starling.settings.config.Settings;
import dev.starling.settings.config.yaml.Mistakes.Cause;
import dev.starling.settings.config.yaml.YamlNode.Entries;
import dev.starling.settings.config.yaml.YamlNode.Entry;
import dev.starling.settings.config.yaml.YamlNode.Items;
import dev.starling.settings.config.yaml.YamlNode.Scalar;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.common.Anchor;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.DocumentStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.MappingEndEvent;
import org.snakeyaml.engine.v2.events.MappingStartEvent;
import org.snakeyaml.engine.v2.events.NodeEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.events.SequenceEndEvent;
import org.snakeyaml.engine.v2.events.SequenceStartEvent;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.ReaderException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/** Builds the tree of one YAML file from the parser's events, with limits on depth and aliases. */
public final class YamlTree {
  private static final int MAX_DEPTH = 16;
  private static final long MAX_NODES = 400_000;
  private static final int MAX_PROBLEM = 200;
  private static final String MEND = "correct the YAML, then check again for further faults";
  private static final String CORE = "tag:yaml.org,2002:";

  /** Ansible writes !unsafe, and PyYAML the two of Python. */
  private static final Set<String> TEXT_TAGS =
      Set.of("!", CORE + "str", "!unsafe", CORE + "python/str", CORE + "python/unicode");

  /** The setting decides the type of a value, so these add nothing. */
  private static final Set<String> TYPE_TAGS =
      Set.of(
          CORE + "int",
          CORE + "float",
          CORE + "bool",
          CORE + "null",
          CORE + "merge",
          CORE + "seq",
          CORE + "map");

  private final Iterator<Event> events;
  private final Map<Anchor, YamlNode> anchors = new HashMap<>();
  private final boolean damaged;
  private final Faults faults;

  private YamlTree(String text, boolean damaged, Faults faults) {
    this.damaged = damaged;
    this.faults = faults;
    LoadSettings settings =
        LoadSettings.builder()
            .setUseMarks(true)
            .setCodePointLimit(Settings.MAX_FILE_BYTES)
            // A token is copied again at each refill: with the usual 1 KiB, one of 4 MiB takes 40
            // s.
            .setBufferSize(64 * 1_024)
            .build();
    this.events = new Parse(settings).parseString(text).iterator();
  }

  /**
   * The only document of {@code text} that has content, or an empty section if none has. Null after
   * a fault that leaves no tree.
   *
   * @param damaged whether U+FFFD in the text stands for bytes that could not be decoded
   */
  public static @Nullable YamlNode parse(String text, boolean damaged, Faults faults) {
    try {
      return new YamlTree(text, damaged, faults).document();
    } catch (NotUsable e) {
      faults.add(e.fault);
    } catch (MarkedYamlEngineException e) {
      faults.add(syntaxFault(text, e));
    } catch (ReaderException e) {
      faults.add(strangeCharacter(text, e));
    } catch (YamlEngineException | NumberFormatException e) {
      faults.add(fault(Optional.empty(), "not YAML: " + e.getMessage(), MEND));
    }
    return null;
  }

  private YamlNode document() throws NotUsable {
    YamlNode root = null;
    Event start = null;
    while (events.hasNext()) {
      Event event = events.next();
      if (event instanceof DocumentStartEvent) {
        start = event;
      } else if (event instanceof NodeEvent) {
        YamlNode node = node(event, 1);
        if (node.isNothing()) {
          continue;
        }
        if (root != null) {
          Event at = start == null ? event : start;
          throw new NotUsable(at, "a second document starts", "keep one document in a file");
        }
        root = node;
      }
    }
    return root == null ? new Entries(1, 1, List.of(), 1) : root;
  }

  private YamlNode node(Event event, int depth) throws NotUsable {
    if (depth > MAX_DEPTH) {
      throw new NotUsable(event, "nested too deeply", "use at most " + MAX_DEPTH + " levels");
    }
    if (event instanceof AliasEvent alias) {
      YamlNode target = anchors.get(alias.getAlias());
      if (target == null) {
        throw new NotUsable(
            event, "alias " + Faults.shown(alias.getAlias().toString()) + " has no anchor", MEND);
      }
      return target;
    }
    YamlNode node =
        switch (event) {
          case ScalarEvent scalar -> scalar(scalar);
          case SequenceStartEvent start -> items(start, depth);
          case MappingStartEvent start -> entries(start, depth);
          default -> throw new IllegalStateException("the parser gave " + event);
        };
    // Registered when complete: an alias cannot stand inside of its own anchor.
    ((NodeEvent) event).getAnchor().ifPresent(anchor -> anchors.put(anchor, node));
    return node;
  }

  private Scalar scalar(ScalarEvent event) {
    checkTag(event, event.getTag());
    String text = event.getValue();
    // Comments may be in any 8-bit encoding; only a value has to be readable.
    if (damaged && text.indexOf(Encodings.REPLACEMENT) >= 0) {
      String problem = Faults.shown(text) + " is not UTF-8";
      faults.add(fault(event.getStartMark(), problem, "save the file as UTF-8"));
    }
    boolean plain = event.getTag().map(TYPE_TAGS::contains).orElse(event.isPlain());
    return new Scalar(line(event), column(event), text, plain);
  }

  private Items items(SequenceStartEvent start, int depth) throws NotUsable {
    checkTag(start, start.getTag());
    List<YamlNode> items = new ArrayList<>();
    long weight = 1;
    for (Event event = events.next(); !(event instanceof SequenceEndEvent); event = events.next()) {
      YamlNode item = node(event, depth + 1);
      weight = weighed(weight + item.weight(), event);
      items.add(item);
    }
    return new Items(line(start), column(start), items, weight);
  }

  private YamlNode entries(MappingStartEvent start, int depth) throws NotUsable {
    checkTag(start, start.getTag());
    List<Entry> entries = new ArrayList<>();
    List<YamlNode> merged = new ArrayList<>();
    long weight = 1;
    for (Event event = events.next(); !(event instanceof MappingEndEvent); event = events.next()) {
      YamlNode first = node(event, depth + 1);
      Event next = events.next();
      YamlNode value = node(next, depth + 1);
      if (!(first instanceof Scalar key)) {
        return placeholder(start, first, event);
      }
      weight = weighed(weight + key.weight() + value.weight(), next);
      if (key.plain() && key.text().equals("<<")) {
        merged.addAll(value instanceof Items list ? list.items() : List.of(value));
      } else {
        entries.add(new Entry(key, value));
      }
    }
    merge(merged, entries);
    return new Entries(line(start), column(start), entries, weight);
  }

  /**
   * To YAML, an unquoted {@code {{ name }}} is a mapping whose only key is a mapping. As text it is
   * refused by the setting that it stands for, together with the other faults of the file.
   */
  private Scalar placeholder(MappingStartEvent start, YamlNode key, Event at) throws NotUsable {
    if (!(key instanceof Entries inner) || inner.entries().isEmpty() || !isFlow(at)) {
      throw new NotUsable(at, "a key is not plain text", "put a value in a list instead");
    }
    if (!start.isFlow() || !(events.next() instanceof MappingEndEvent)) {
      throw new NotUsable(at, "a key has " + Mistakes.TEMPLATE.what(), Mistakes.TEMPLATE.remedy());
    }
    String text = "{{ " + inner.entries().getFirst().key().text() + " }}";
    return new Scalar(line(start), column(start), text, /* plain= */ false);
  }

  private static boolean isFlow(Event event) {
    return event instanceof MappingStartEvent start && start.isFlow();
  }

  /** YAML's merge key: the section's own keys win, then those of the earlier source. */
  private void merge(List<YamlNode> sources, List<Entry> entries) {
    if (sources.isEmpty()) {
      return;
    }
    Set<String> taken = new HashSet<>();
    entries.forEach(entry -> taken.add(entry.key().text()));
    for (YamlNode source : sources) {
      if (source instanceof Entries section) {
        List<Entry> added =
            section.entries().stream().filter(e -> !taken.contains(e.key().text())).toList();
        added.forEach(entry -> taken.add(entry.key().text()));
        entries.addAll(added);
      } else if (!source.isNothing()) {
        String remedy = "give the alias of a section, such as *defaults";
        faults.add(source, "", "<< merges " + source.what(), remedy);
      }
    }
  }

  private static long weighed(long weight, Event at) throws NotUsable {
    if (weight > MAX_NODES) {
      String remedy = "at most " + MAX_NODES + ", each alias counted as often as it is used";
      throw new NotUsable(at, "too many values", remedy);
    }
    return weight;
  }

  /** Another tag, such as !vault or !include, asks for a value that only another tool knows. */
  private void checkTag(Event event, Optional<String> tag) {
    if (tag.isPresent() && !TEXT_TAGS.contains(tag.get()) && !TYPE_TAGS.contains(tag.get())) {
      String problem = "unknown tag " + Faults.shown(tag.get().replace(CORE, "!!"));
      faults.add(fault(event.getStartMark(), problem, "write the value itself, without a tag"));
    }
  }

  /** The parser's error; or its cause, where the line of the error or one before it shows that. */
  private static Fault syntaxFault(String text, MarkedYamlEngineException e) {
    Optional<Mark> mark = e.getProblemMark().or(e::getContextMark);
    Fault fault = fault(mark, "not YAML: " + e.getProblem(), MEND);
    // A line that is no "key: value" is read as text, and fails only on the next line.
    for (int line = fault.line(); line >= Math.max(1, fault.line() - 1); line--) {
      Cause cause = Mistakes.inLine(text.lines().skip(line - 1).findFirst().orElse(""));
      if (cause != null) {
        int column = line == fault.line() ? fault.column() : 1;
        String problem = "the line has " + cause.what() + " (" + fault.problem() + ")";
        return new Fault(line, column, "", problem, cause.remedy());
      }
    }
    String line = text.lines().skip(Math.max(0, fault.line() - 1)).findFirst().orElse("");
    Cause cause = Mistakes.inIndentation(line, fault.column(), String.valueOf(e.getProblem()));
    if (cause == null) {
      return fault;
    }
    String problem = "not YAML: the line has " + cause.what();
    return new Fault(fault.line(), fault.column(), "", problem, cause.remedy());
  }

  private static Fault strangeCharacter(String text, ReaderException e) {
    int line = 1;
    int column = 1;
    for (int c : text.codePoints().limit(Math.max(0, e.getPosition())).toArray()) {
      line += c == '\n' ? 1 : 0;
      column = c == '\n' ? 1 : column + 1;
    }
    String problem = String.format(Locale.ROOT, "not YAML: character U+%04X", e.getCodePoint());
    String remedy =
        e.getCodePoint() == 0
            ? "the file is binary; save it as UTF-8"
            : "remove it, or spell it in double quotes as \\u";
    return new Fault(line, column, "", problem, remedy);
  }

  private static Fault fault(Optional<Mark> mark, String problem, String remedy) {
    int line = mark.map(Mark::getLine).orElse(0) + 1;
    int column = mark.map(Mark::getColumn).orElse(0) + 1;
    // The parser quotes what it stumbled over, whatever that is.
    String shown = Faults.visible(problem.replaceAll("\\s+", " "), MAX_PROBLEM);
    return new Fault(line, column, "", shown, remedy);
  }

  private static int line(Event event) {
    return event.getStartMark().map(Mark::getLine).orElse(0) + 1;
  }

  private static int column(Event event) {
    return event.getStartMark().map(Mark::getColumn).orElse(0) + 1;
  }

  /** Ends the parsing: YAML that no settings can be read from. */
  private static final class NotUsable extends Exception {
    private final transient Fault fault;

    private NotUsable(Event at, String problem, String remedy) {
      super(problem);
      this.fault = YamlTree.fault(at.getStartMark(), problem, remedy);
    }
  }
}
