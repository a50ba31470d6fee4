package dev.starling.speaker.apps.primary;

import dev.starling.core.Event;
import dev.starling.core.absence.primary.edge.PrimaryReport;
import dev.starling.core.absence.primary.edge.PrimaryRequest;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.plan.FilePlan;
import dev.starling.speaker.apps.hooks.FenceRunner;
import dev.starling.speaker.apps.hooks.StandbyChangeRunner;
import dev.starling.speaker.serve.control.Control;
import dev.starling.status.control.ControlRequest;
import dev.starling.status.node.ApplicationStatus;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Serves the core's requests for the services that have a primary. Without a request it opens no
 * socket, starts no thread and writes no file.
 */
public final class PrimaryEdges {
  private final Consumer<PrimaryReport> core;
  private final TermStore terms;
  private final FenceRunner fence;
  private final StandbyChangeRunner standbyChanges;
  private final BlockKeeper blocks;
  private final PeerEchoes echoes = new PeerEchoes();

  /** Posts what the term file holds. The core must get that before its first plan. */
  public PrimaryEdges(
      SpeakerSettings config, Map<String, String> environment, Consumer<Event> loop) {
    core = report -> loop.accept(new Event.PrimaryReported(report));
    String state = environment.getOrDefault(Control.STATE_VARIABLE, "");
    String folder =
        state.isEmpty() ? environment.getOrDefault(ControlRequest.FOLDER_VARIABLE, "") : state;
    terms =
        new TermStore(
            folder.isEmpty()
                ? null
                : TermFile.of(Path.of(folder), config.cluster(), Control.BOOT_ID),
            core);
    fence = new FenceRunner(config, core);
    blocks = new BlockKeeper(config.cluster(), core);
    standbyChanges = new StandbyChangeRunner(config.node(), core);
    terms.load(/* durable= */ !state.isEmpty());
  }

  /** Applies settings, and posts them. Call it before their plan is posted. */
  public void configure(SpeakerSettings config) {
    PrimaryReport.Configured configured = FilePlan.primaries(config);
    terms.setPeers(configured.peers().values().stream().distinct().sorted().toList());
    fence.configure(config);
    standbyChanges.configure(config);
    core.accept(configured);
  }

  /** Allows writes to the term file and the kernel, once the speaker has its port and a view. */
  public void begin() {
    terms.begin();
    blocks.begin();
  }

  /** Takes a request on the loop's thread. It never blocks. */
  public void serve(PrimaryRequest request) {
    switch (request) {
      case PrimaryRequest.Store store -> terms.store(store);
      case PrimaryRequest.Echoes(var toSend) -> {
        echoes.read(core);
        echoes.send(toSend);
      }
      case PrimaryRequest.Block block -> blocks.block(block);
      case PrimaryRequest.StandbyChange change -> standbyChanges.start(change);
      case PrimaryRequest.CancelStandbyChange(long serial) -> standbyChanges.cancel(serial);
      case PrimaryRequest.Fence(String node) -> fence.start(node);
    }
  }

  /** Returns the fence command and each {@code onStandbyChange}. */
  public List<ApplicationStatus.Command> commands() {
    return Stream.concat(standbyChanges.status().stream(), fence.status().stream()).toList();
  }

  /** Kills its commands, and waits at most a second for the last write. */
  public void close() throws InterruptedException {
    echoes.close();
    fence.stop();
    standbyChanges.stop();
    blocks.close();
    terms.close();
  }
}
