package dev.starling.cli.doctor;

import dev.starling.cli.Failure;
import dev.starling.cli.check.HostWarnings;
import dev.starling.cli.client.DrainChecks;
import dev.starling.cli.client.SpeakerClient;
import dev.starling.cli.doctor.rules.BgpSessionCheck;
import dev.starling.cli.doctor.rules.ConnectionCheck;
import dev.starling.cli.doctor.rules.DoctorReport;
import dev.starling.cli.doctor.rules.Finding;
import dev.starling.cli.doctor.rules.MemberCheck;
import dev.starling.cli.doctor.rules.SpeakerView;
import dev.starling.cli.doctor.rules.Topic;
import dev.starling.cli.doctor.survey.Examination;
import dev.starling.membership.KeyFile;
import dev.starling.membership.KeyText;
import dev.starling.settings.config.ConfigFile;
import dev.starling.settings.config.Fault;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.host.DefaultAddresses;
import dev.starling.settings.host.SettingsFiles;
import dev.starling.status.cluster.ClusterStatus;
import dev.starling.status.cluster.DrainCheck;
import dev.starling.status.cluster.IpPage;
import dev.starling.status.node.NodeStatus;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the settings and the key, asks the speaker, and runs the checks that these allow. */
final class Consultation {
  private static final String GIVE_CONFIG = "give --config FILE";
  private static final String SAME_VARIABLES =
      "If the speaker has STARLING_NODE or STARLING_BIND, set them for the doctor too.";

  private final Path file;
  private final SpeakerClient client;
  private final List<Finding> found = new ArrayList<>();
  private final String defaultNode;
  private List<Fault> faults = List.of();
  private boolean speakerRuns = true;
  private String advice = "";

  /** Takes as {@code defaultNode} this process's STARLING_NODE, or else the host's name. */
  Consultation(Path file, SpeakerClient client, String defaultNode) {
    this.defaultNode = defaultNode;
    this.file = file;
    this.client = client;
  }

  /**
   * Runs the checks.
   *
   * @param named whether the user named the file, so that it must be readable
   */
  DoctorReport report(boolean named) {
    SpeakerSettings config = null;
    String unreadable = null;
    try {
      config = settings();
    } catch (IOException e) {
      unreadable = "cannot read " + file + ": " + SettingsFiles.reason(e);
      if (named) {
        throw new Failure(unreadable);
      }
    }
    SpeakerView view = ask(config);
    if (unreadable != null && !speakerRuns) {
      throw new Failure(
          unreadable + ", and no speaker is at " + client.address() + "; give --config FILE");
    }
    if (view != null) {
      found.addAll(MemberCheck.judge(view, config != null, faults));
      found.addAll(BgpSessionCheck.ofSpeaker(view));
    }
    if (config == null) {
      return withoutSettings(view, unreadable);
    }
    var inputs =
        new Examination.Inputs(
            file, config, keys(config), HostWarnings.ofThisHost(config), speakerRuns, view);
    found.addAll(Examination.run(inputs));
    return DoctorReport.of(config.node(), found, "This host's network cannot be read.");
  }

  /** Returns how to run the checks that {@link #report} skipped for lack of a file, or "". */
  String advice() {
    return advice;
  }

  private DoctorReport withoutSettings(@Nullable SpeakerView view, @Nullable String unreadable) {
    if (view != null && !view.node().equals(defaultNode)) {
      found.add(
          Topic.SETTINGS.skipped(
              "The speaker is \"%s\", but the doctor's default name is \"%s\". %s"
                  .formatted(view.node(), defaultNode, SAME_VARIABLES)));
    }
    String reason = "they have faults";
    if (unreadable != null) {
      String remedy = Files.notExists(file) ? GIVE_CONFIG : "run as root, or " + GIVE_CONFIG;
      reason = unreadable + "; " + remedy;
      String used = view == null ? "" : fileOfSpeaker(view);
      advice =
          "To run the checks that need the settings, "
              + remedy
              + (used.isEmpty() ? "." : ". The speaker reads " + used + ".");
    }
    return DoctorReport.of(
        view == null ? defaultNode : view.node(),
        found,
        "The check needs the settings: " + reason + ".");
  }

  /** Only for the advice: the path may be relative, or belong to another host or a container. */
  private String fileOfSpeaker(SpeakerView view) {
    if (view.ips().total() > Examination.IPS_MAX) {
      // The status lists every IP, and can be too large for a Pod's memory.
      return "";
    }
    try {
      return client.get("/status", NodeStatus.class).config().file();
    } catch (Failure _) {
      return "";
    }
  }

  private @Nullable SpeakerSettings settings() throws IOException {
    ConfigFile.Reading reading = SettingsFiles.reading(file);
    List<Fault> all = reading.faults();
    if (!all.isEmpty()) {
      faults = all;
      for (Fault fault : faults) {
        found.add(Topic.SETTINGS.failure(fault.text(file.toString()), "Correct the file."));
      }
    }
    SpeakerSettings config = reading.config();
    return config == null ? null : DefaultAddresses.onThisHost(config, /* isSpeaker= */ false);
  }

  private @Nullable SpeakerView ask(@Nullable SpeakerSettings config) {
    try {
      byte[] cluster = client.getIfServed("/api/cluster");
      if (cluster == null) {
        found.add(
            Topic.SPEAKER.warning(
                client.address()
                    + " has no /api/cluster: it is an older speaker, or another program.",
                "Upgrade and restart the speaker, or give its --address."));
        return null;
      }
      byte[] ips = client.get("/api/ips?limit=" + Examination.IPS_MAX);
      SpeakerView view =
          new SpeakerView(
              client.read(cluster, ClusterStatus.class), client.read(ips, IpPage.class));
      if (config == null || view.node().equals(config.node())) {
        return ConnectionCheck.applies(view) ? withDrainCheck(view) : view;
      }
      found.add(
          Topic.SPEAKER.failure(
              "The speaker at %s is \"%s\", but the settings are those of \"%s\"."
                  .formatted(client.address(), view.node(), config.node()),
              SAME_VARIABLES
                  + " Otherwise run it on that node with its settings, or restart the speaker."));
    } catch (Failure e) {
      speakerRuns = !client.isAbsent();
      found.add(
          speakerRuns
              ? Topic.SPEAKER.failure(
                  "The speaker gives no report (" + e.getMessage() + ").", "Read its log.")
              : Topic.SPEAKER.warning(
                  "No speaker runs at " + client.address() + ".",
                  "Start it once the other checks pass, or give its --address."));
    }
    return null;
  }

  private SpeakerView withDrainCheck(SpeakerView view) {
    DrainCheck check = DrainChecks.fresh(client, view.node(), DrainChecks.PATIENCE);
    return new SpeakerView(view.cluster(), view.ips(), check);
  }

  /** Only the inquiries need the key. A running speaker reports its own key file. */
  private List<KeyText> keys(SpeakerSettings config) {
    if (speakerRuns || config.kubernetes() != null) {
      return List.of();
    }
    Path path = SettingsFiles.keyFile(file, config.keyFile());
    String fault;
    try {
      KeyFile keys = KeyFile.parse(SettingsFiles.readKey(path));
      if (keys.faults().isEmpty()) {
        return keys.keys();
      }
      fault = keys.faults().getFirst().message();
    } catch (AccessDeniedException _) {
      found.add(Topic.PEER_KEY.skipped("This user may not read " + path + "; run as root."));
      return List.of();
    } catch (IOException e) {
      fault = SettingsFiles.reason(e);
    }
    found.add(
        Topic.PEER_KEY.failure(
            path + ": " + fault + ".",
            "Copy the key file of a peer. For a new cluster, 'starling keygen' prints a key."));
    return List.of();
  }
}
