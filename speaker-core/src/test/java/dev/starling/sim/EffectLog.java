package dev.starling.sim;

import dev.starling.core.Effect;
import dev.starling.core.Event;
import dev.starling.core.Note;
import dev.starling.core.PeerMessage;
import dev.starling.core.Plan;
import dev.starling.core.Speaker;
import dev.starling.core.pipeline.explain.Diagnosis;
import dev.starling.core.step.FeatureValues;
import dev.starling.core.step.wire.PeerMessageCodec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A digest of everything that one simulated speaker does, for {@code bin/replay}. With {@code
 * -Deffects=FILE} the JVM writes a line for each speaker when it ends. {@code -Dtrace=ID} prints
 * each step of the speaker whose line starts with that id.
 */
final class EffectLog {
  private static final @Nullable String FILE = System.getProperty("effects");
  private static final @Nullable String TRACED = System.getProperty("trace");
  private static final Queue<EffectLog> ALL = new ConcurrentLinkedQueue<>();
  private static final ClassValue<List<Method>> ACCESSORS =
      new ClassValue<>() {
        @Override
        protected List<Method> computeValue(Class<?> type) {
          var accessors =
              Arrays.stream(type.getRecordComponents()).map(RecordComponent::getAccessor).toList();
          accessors.forEach(accessor -> accessor.setAccessible(true));
          return accessors;
        }
      };

  static {
    String file = FILE;
    if (file != null) {
      Runtime.getRuntime().addShutdownHook(new Thread(() -> write(Path.of(file))));
    }
  }

  private final String id;
  private final String origin;
  private long steps;
  private long digest;
  private @Nullable Object owners;
  private long ownersHash;
  private @Nullable Diagnosis diagnosis;
  private long diagnosisHash;

  EffectLog(String node, long seed) {
    id = Long.toHexString(seed) + "-" + node;
    origin = FILE == null ? "" : origin();
  }

  /** Adds a step: its effects, and what the daemon asks the speaker after each step. */
  void add(Speaker speaker, Event event, long nowNanos, List<Effect> effects) {
    if (FILE == null && TRACED == null) {
      return;
    }
    List<@Nullable Object> outcome =
        Arrays.asList(
            nowNanos,
            effects,
            speaker.nextDeadlineNanos(),
            speaker.isSettled(),
            speaker.knowsOwners(),
            speaker.transientState(),
            speaker.draining(),
            speaker.takenOver(),
            speaker.reserved());
    if (steps++ == 0) {
      ALL.add(this);
    }
    digest = combine(combine(digest, hash(outcome)), hashOfOwners(speaker));
    Diagnosis latest = speaker.diagnosis();
    if (!latest.equals(diagnosis)) {
      diagnosis = latest;
      diagnosisHash = hashOfFacts(latest);
    }
    digest = combine(digest, diagnosisHash);
    if (id.equals(TRACED)) {
      System.out.println(event + "\n    " + outcome + " " + speaker.owners());
      System.out.println("    " + latest.graces() + " " + latest.stalls() + " " + diagnosisHash);
    }
  }

  @SuppressWarnings("ReferenceEquality") // the same object until an owner changes
  private long hashOfOwners(Speaker speaker) {
    if (speaker.owners() != owners) {
      owners = speaker.owners();
      ownersHash = hash(owners);
    }
    return ownersHash;
  }

  /** Ignores internal names and the order of sets, which differs between two JVMs. */
  private static long hash(@Nullable Object value) {
    return switch (value) {
      case null -> 0;
      case Long number -> number;
      case Integer number -> number;
      case FeatureValues values -> values.all().stream().mapToLong(EffectLog::hash).sum();
      case PeerMessage message -> Arrays.hashCode(PeerMessageCodec.encode(message));
      // A speaker only passes its plan on.
      case Plan plan -> hashOfFacts(plan);
      case Set<?> set -> set.stream().mapToLong(it -> combine(1, hash(it))).sum();
      case Map<?, ?> map -> hash(map.entrySet());
      case Map.Entry<?, ?> entry -> combine(hash(entry.getKey()), hash(entry.getValue()));
      case Collection<?> items -> hashInOrder(2, items);
      case Supplier<?> later -> hash(later.get());
      case Record record -> hashOfRecord(record);
      default -> value.toString().hashCode();
    };
  }

  /**
   * Ignores also how the facts are grouped. A refactoring may move a fact of the diagnosis into
   * another record, and the speaker still behaves the same.
   */
  private static long hashOfFacts(@Nullable Object value) {
    return switch (value) {
      case null -> 0;
      case FeatureValues values -> hashOfFacts(values.all());
      case Map<?, ?> map -> hashOfFacts(map.keySet()) + hashOfFacts(map.values());
      case Collection<?> items -> items.stream().mapToLong(EffectLog::hashOfFacts).sum();
      case Supplier<?> later -> hashOfFacts(later.get());
      case Record record -> hashOfFacts(componentsOf(record));
      default -> combine(1, hash(value));
    };
  }

  private static long hashOfRecord(Record record) {
    boolean named = record instanceof Effect || record instanceof Note;
    return hashInOrder(
        named ? record.getClass().getSimpleName().hashCode() : 3, componentsOf(record));
  }

  private static List<@Nullable Object> componentsOf(Record record) {
    List<@Nullable Object> values = new ArrayList<>();
    try {
      for (Method accessor : ACCESSORS.get(record.getClass())) {
        values.add(accessor.invoke(record));
      }
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("cannot read " + record.getClass(), e);
    }
    return values;
  }

  private static long hashInOrder(long start, Collection<?> items) {
    long result = start;
    for (Object item : items) {
      result = combine(result, hash(item));
    }
    return result;
  }

  private static long combine(long first, long second) {
    long mixed = (first * 31 + second) * 0x9E3779B97F4A7C15L;
    return mixed ^ (mixed >>> 29);
  }

  /** Returns the test that runs this speaker, or the class that builds its history. */
  private static String origin() {
    return StackWalker.getInstance()
        .walk(frames -> frames.map(StackWalker.StackFrame::getClassName).toList())
        .stream()
        .filter(name -> name.matches(".*(SimTest|MixedHistory|Scenarios)"))
        .map(name -> name.substring(name.lastIndexOf('.') + 1))
        .findFirst()
        .orElse("other");
  }

  private static void write(Path file) {
    try {
      Files.write(file, ALL.stream().map(EffectLog::line).sorted().toList());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private String line() {
    return String.join(" ", id, origin, Long.toString(steps), Long.toHexString(digest));
  }
}
