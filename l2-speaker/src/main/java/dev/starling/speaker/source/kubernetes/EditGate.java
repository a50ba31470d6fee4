package dev.starling.speaker.source.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.starling.membership.Problem;
import dev.starling.membership.ProblemCode;
import dev.starling.speaker.config.KubernetesSection;
import dev.starling.speaker.kube.ApiConnection;
import dev.starling.speaker.kube.RefusedException;
import dev.starling.speaker.kube.accept.AcceptedLease;
import dev.starling.speaker.kube.accept.rules.Acceptance;
import dev.starling.speaker.kube.accept.rules.AcceptedCodec;
import dev.starling.speaker.kube.accept.rules.Configuration;
import dev.starling.speaker.kube.accept.rules.Refusal;
import dev.starling.speaker.kube.model.Snapshot;
import dev.starling.speaker.kube.store.CacheWriter;
import dev.starling.speaker.kube.store.HeapShare;
import dev.starling.speaker.loop.GuardedExecutor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives {@link Acceptance} the time and the stored copy, and reports its refusals. The speakers may
 * not watch Leases, so each reads the copy at its start, before a write, and while it refuses an
 * edit. Without a refusal the live objects decide alone.
 */
final class EditGate implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(EditGate.class);
  private static final long POLL_MILLIS = 5_000;
  private static final long FIRST_READ_MILLIS = 5_000;
  private static final long FILE_PAUSE_MILLIS = 1_000;
  private static final int REPORTS_MAX = 16;

  private final KubernetesSection config;
  private final Runnable replan;
  private final LongSupplier clock;
  private final GuardedExecutor thread;
  private final Acceptance acceptance;
  private final @Nullable CacheWriter<String> file;
  private final CountDownLatch firstRead = new CountDownLatch(1);
  private final Set<Refusal> posted = new HashSet<>();
  private volatile @Nullable AcceptedLease lease;
  private volatile @Nullable Snapshot live;
  private volatile List<Refusal> refusals = List.of();
  private volatile String storeError = "";
  private @Nullable Configuration offered;
  private boolean fresh;
  private boolean polling;
  private boolean timing;

  /** The outcome of a review, and whether it was of objects from the API server. */
  record Passed(Acceptance.Outcome outcome, boolean fresh) {}

  EditGate(
      KubernetesSection config,
      Runnable replan,
      LongSupplier clock,
      Consumer<Throwable> fatalErrors) {
    this.config = config;
    this.replan = replan;
    this.clock = clock;
    thread = new GuardedExecutor("kube-accept", fatalErrors);
    acceptance = new Acceptance(config.metallbNamespace());
    String cache = config.cacheFile();
    file = cache == null ? null : openFile(Path.of(cache + ".accepted"));
  }

  /** The file serves a speaker that restarts while the API server is away. */
  private CacheWriter<String> openFile(Path path) {
    try (var in = Files.newBufferedReader(path)) {
      acceptance.adopt(AcceptedCodec.read(in.readAllAsString()));
    } catch (NoSuchFileException _) {
      LOG.debug("{} does not exist", path);
    } catch (IOException e) {
      LOG.warn("{} is ignored: {}", path, e.getClass().getSimpleName());
    }
    CacheWriter.Format<String> format =
        (text, out, bytesMax) -> {
          byte[] bytes = text.getBytes(UTF_8);
          out.write(bytes, 0, bytes.length <= bytesMax ? bytes.length : 0);
          return bytes.length <= bytesMax;
        };
    var writer = new CacheWriter<>(path, FILE_PAUSE_MILLIS, HeapShare.of64(2), format, LOG);
    writer.start();
    return writer;
  }

  void connect(ApiConnection api, String node) {
    lease = new AcceptedLease(api, config.namespace(), config.metallbNamespace(), node);
    thread.execute(this::exchange);
  }

  /**
   * Takes a snapshot from the API server before it is planned. The first one waits for the stored
   * copy, because a plan from a refused object would release its IPs.
   */
  void expect(Snapshot snapshot) {
    try {
      if (!firstRead.await(FIRST_READ_MILLIS, TimeUnit.MILLISECONDS)) {
        firstRead.countDown();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    live = snapshot;
  }

  /** Reviews the objects of a plan. Does not block. */
  synchronized Passed review(Configuration written, Snapshot snapshot) {
    Snapshot latest = live;
    // No snapshot from the cache file follows one from the API server.
    fresh |= latest != null && Objects.equals(latest.metalLb(), snapshot.metalLb());
    Acceptance.Outcome outcome = acceptance.review(written, snapshot, fresh, clock.getAsLong());
    List<Refusal> reported = outcome.refusals().stream().limit(REPORTS_MAX).toList();
    boolean news = !reported.equals(refusals);
    refusals = reported;
    if (fresh && (news || !outcome.accepted().equals(offered))) {
      offered = outcome.accepted();
      thread.execute(this::exchange);
      if (file != null) {
        file.offer(AcceptedCodec.write(outcome.accepted()));
      }
    }
    if (outcome.graceNanos() > 0 && !timing) {
      timing = true;
      thread.schedule(this::endGrace, TimeUnit.NANOSECONDS.toMillis(outcome.graceNanos()) + 1);
    }
    return new Passed(outcome, fresh);
  }

  private synchronized void endGrace() {
    timing = false;
    replan.run();
  }

  private void exchange() {
    AcceptedLease open = lease;
    if (open == null) {
      return;
    }
    boolean again;
    try {
      again = !readAndWrite(open);
      storeError = "";
    } catch (IOException e) {
      again = !(e instanceof RefusedException refused && refused.isFinal());
      String why = ApiConnection.reason(e);
      if (!again && !why.equals(storeError)) {
        LOG.warn("cannot use the Lease {}: {}", AcceptedLease.NAME, why);
      }
      storeError = why;
    }
    firstRead.countDown();
    List<Refusal> now = refusals;
    posted.retainAll(now);
    if (!polling && (again || !now.isEmpty())) {
      polling = true;
      thread.schedule(() -> poll(open, now), POLL_MILLIS);
    }
  }

  /** Returns false if another speaker has written in between. */
  private boolean readAndWrite(AcceptedLease open) throws IOException {
    AcceptedLease.Read read = open.read();
    Configuration stored = read == null ? null : decode(read.text());
    Configuration unstored;
    synchronized (this) {
      if (stored == null) {
        acceptance.setStored(null);
      } else if (acceptance.adopt(stored)) {
        offered = null;
        replan.run();
      }
      unstored = offered == null ? null : acceptance.unstored();
    }
    if (unstored == null) {
      return true;
    }
    if (!open.write(read, AcceptedCodec.write(unstored))) {
      return false;
    }
    synchronized (this) {
      acceptance.setStored(unstored);
    }
    return true;
  }

  /** Returns null for a damaged copy, which the next write replaces. */
  private static @Nullable Configuration decode(String text) throws IOException {
    try {
      return AcceptedCodec.read(text);
    } catch (IOException e) {
      if (AcceptedCodec.hasOtherVersion(text)) {
        throw e;
      }
      return null;
    }
  }

  /** A refusal gets its Event only if it lasts, since one apply passes through invalid states. */
  private void poll(AcceptedLease open, List<Refusal> earlier) {
    polling = false;
    exchange();
    try {
      for (Refusal each : config.events() ? earlier : List.<Refusal>of()) {
        boolean isObject = !each.object().kind().equals(Configuration.OWN_POOL);
        if (isObject && refusals.contains(each) && !posted.contains(each)) {
          open.post(each);
          posted.add(each);
        }
      }
    } catch (IOException e) {
      LOG.debug("cannot post an Event: {}", ApiConnection.reason(e));
    }
  }

  /** Returns one problem for each refusal. */
  List<Problem> problems() {
    String error = storeError;
    String remedy =
        error.isEmpty()
            ? "Correct or undo the change."
            : "Correct the change before a speaker restarts, because the Lease %s fails: %s."
                .formatted(AcceptedLease.NAME, error);
    return refusals.stream()
        .map(it -> "A change of %s is refused: %s.".formatted(it.object(), it.text()))
        .map(message -> ProblemCode.EDIT_REFUSED.of(message, remedy))
        .toList();
  }

  @Override
  public void close() {
    thread.close();
    if (file != null) {
      file.close();
    }
  }
}
