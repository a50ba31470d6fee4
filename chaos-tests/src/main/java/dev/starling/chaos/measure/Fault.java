package dev.starling.chaos.measure;

import java.util.Locale;

/** What the lab does to the node that owns the service IPs. */
public enum Fault {
  /** SIGKILL: the process is gone, its host goes on. */
  KILL("the owner's speaker is killed (kill -9); its host goes on forwarding"),
  /** SIGSTOP: the process exists and does nothing. */
  FREEZE("the owner's speaker is frozen (SIGSTOP); its host goes on forwarding"),
  /** SIGSTOP, and SIGCONT a second later. */
  STALL("the owner's speaker stands still for 1 s; its host goes on forwarding"),
  /** The switch port goes down. */
  CUT("the owner's cable is pulled"),
  /** Frames from the owner are lost, frames to it are not. */
  ONEWAY("nothing that the owner sends arrives; it hears everything"),
  /** {@code drain: true} in the owner's file. */
  DRAIN("the owner is told to drain: a planned move"),
  /** The owner and a minority on one side, the others and the client on the other. */
  SPLIT("the switch splits: owner and a minority here, the others and the client there"),
  /** SIGTERM, and a new start. */
  RESTART("the owner's speaker is restarted (SIGTERM, then a new one): a planned move"),
  /** The application dies; host and speaker go on. */
  APP("the owner's application is killed; a TCP health check at its defaults watches it"),
  /** The switch port goes down while the others hold the IPs of a restarting speaker. */
  GRACE("the owner's speaker ends for a restart (SIGUSR1), and then its cable is pulled"),
  /** Incoming IP packets are dropped and ARP passes, as during {@code ufw reload}. */
  FIREWALL("the next owner, and then the owner, reloads its firewall: IP packets drop for 0.5 s"),
  /** No frame passes, and every port keeps its carrier. */
  SWITCH("the switch passes nothing for 0.5 s"),
  /** Nothing at all. */
  NONE("nothing happens: the control");

  private final String story;

  Fault(String story) {
    this.story = story;
  }

  /** What happens, for a person. */
  public String story() {
    return story;
  }

  /** Whether it ends so soon that the owner is to keep its IPs. */
  public boolean isBrief() {
    return this == STALL || this == FIREWALL || this == SWITCH;
  }

  /** The word for the command line and the report. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
