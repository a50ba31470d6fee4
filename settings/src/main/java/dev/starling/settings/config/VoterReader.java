package dev.starling.settings.config;

import dev.starling.settings.config.yaml.YamlNode;

/** Reads {@code voteOnly}, and refuses the settings by which a voter would serve something. */
final class VoterReader {
  private VoterReader() {}

  /** Returns whether this host only votes. */
  static boolean read(Section file) {
    if (!file.flag(Settings.VOTE_ONLY)) {
      return false;
    }
    // An empty list is what a template for all hosts leaves on the voter.
    if (file.raw("services") instanceof YamlNode.Items list && !list.items().isEmpty()) {
      refuse(file, "services", "owns no IP");
    }
    if (file.raw("bgp") != null) {
      refuse(file, "bgp", "announces no route");
    }
    if (file.raw(Settings.KUBERNETES) != null) {
      refuse(file, Settings.KUBERNETES, "takes its peers from this file");
    }
    if (file.raw(Settings.ONE_NODE_CLUSTER.name()) != null && file.raw("peers") == null) {
      refuse(file, Settings.ONE_NODE_CLUSTER.name(), "needs peers to vote for");
    }
    return true;
  }

  private static void refuse(Section file, String key, String why) {
    file.fault(
        key,
        "cannot apply, because a host with voteOnly " + why,
        "remove " + key + " from this host's file, or remove voteOnly");
  }
}
