package dev.starling.kube.write.key;

import dev.starling.core.step.time.Instants;
import dev.starling.kube.client.ApiCalls;
import dev.starling.kube.write.RandomKey;
import dev.starling.kube.write.WriteExchange;
import dev.starling.kube.write.WriterPlace;
import dev.starling.kube.write.rules.KeyGeneration;
import dev.starling.kube.write.rules.Write;
import dev.starling.kube.write.rules.WriteOutcome;
import java.time.InstantSource;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes a random cluster key into the Secret while that is empty. Thread-safe.
 *
 * <p>The chart installs the Secret without a key, and no speaker can join the group without one.
 * {@link SecretWatch} tells this class what it sees, {@link KeyGeneration} decides when to write,
 * and a thread of this class sends the write. It needs its own thread because a failed write must
 * be repeated although the watch has no news, and a slow one must not hold up the watch that may
 * bring another speaker's key.
 *
 * <p>Without it, the speakers of a new installation would wait until an operator wrote a key.
 * {@code KeyGenerationIT#oneOfSixWritesWinsAndNoApplyResetsTheKey} shows it against a real API
 * server.
 */
public final class KeyGenerator implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(KeyGenerator.class);

  private final WriterPlace place;
  private final WriteExchange exchange;
  private final KeyGeneration generation = new KeyGeneration(System.nanoTime());
  private final Thread thread = Thread.ofVirtual().name("kube-key").unstarted(this::run);
  private boolean closed;

  /** Creates a generator that has not started. */
  public KeyGenerator(WriterPlace place, ApiCalls api) {
    this.place = place;
    // A write to the Secret does not name the node.
    exchange = new WriteExchange("", place, api, InstantSource.system(), new RandomKey());
  }

  public void start() {
    thread.start();
  }

  /** See {@link KeyGeneration#empty}. */
  public synchronized void empty(String version) {
    generation.empty(version, System.nanoTime());
    notifyAll();
  }

  /** See {@link KeyGeneration#filled}. */
  public synchronized void filled() {
    generation.filled(System.nanoTime());
  }

  /** See {@link KeyGeneration#missing}. */
  public synchronized void missing() {
    generation.missing();
  }

  /** See {@link KeyGeneration#fault}. */
  public synchronized @Nullable String fault() {
    return generation.fault();
  }

  private void run() {
    try {
      for (String version = awaitDue(); version != null; version = awaitDue()) {
        WriteOutcome outcome = write(version);
        synchronized (this) {
          generation.answered(version, outcome, System.nanoTime());
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private WriteOutcome write(String version) {
    WriteOutcome outcome;
    try {
      outcome = exchange.perform(new Write.RotateKey(version), System.nanoTime());
    } catch (RuntimeException e) {
      // An uncaught exception would end every speaker at once.
      return new WriteOutcome.Unreachable(e.toString());
    }
    if (outcome instanceof WriteOutcome.Written) {
      LOG.atInfo()
          .addKeyValue("event", "key-generated")
          .log("wrote a new key into the empty Secret {}/{}", place.namespace(), place.secret());
    }
    return outcome;
  }

  /** Returns the version to write on, or null after {@link #close}. */
  private synchronized @Nullable String awaitDue() throws InterruptedException {
    while (!closed) {
      long now = System.nanoTime();
      String version = generation.dueVersion(now);
      if (version != null) {
        return version;
      }
      long deadline = generation.deadlineNanos();
      if (deadline == Instants.NEVER) {
        wait();
      } else {
        TimeUnit.NANOSECONDS.timedWait(this, deadline - now);
      }
    }
    return null;
  }

  @Override
  public synchronized void close() {
    closed = true;
    thread.interrupt();
  }
}
