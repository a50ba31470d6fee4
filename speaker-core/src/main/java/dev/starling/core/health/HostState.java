package dev.starling.core.health;

/** The state of one host for one service, as its commands see it. */
public enum HostState {
  OWNER("owner", "MASTER"),
  STANDBY("standby", "BACKUP"),
  /** The host owns no IP of the service, and a check fails or it has no link for the IPs. */
  FAULTY("faulty", "FAULT"),
  STOPPED("stopped", "STOP");

  private final String word;
  private final String vrrpWord;

  HostState(String word, String vrrpWord) {
    this.word = word;
    this.vrrpWord = vrrpWord;
  }

  static HostState of(boolean owns, boolean healthy) {
    return owns ? OWNER : healthy ? STANDBY : FAULTY;
  }

  /** Returns the state that a claim or a release leads to. */
  static HostState after(Transitions.Run run, boolean healthy) {
    boolean owns = !run.owned().isEmpty();
    return !owns && run.change().reason().equals(CommandScheduler.STOP)
        ? STOPPED
        : of(owns, healthy);
  }

  /** Returns the word in the environment and in the state file. */
  public String word() {
    return word;
  }

  /** Returns the word that keepalived gives to a notify script. */
  public String vrrpWord() {
    return vrrpWord;
  }
}
