package dev.starling.migrate.kubernetes;

import dev.starling.election.ServiceIp;
import java.util.List;

/** What would happen to one Service. */
public record ServiceOutcome(
    String service, List<ServiceIp> before, List<ServiceIp> after, Kind kind, String detail) {
  /** The result in one word. */
  public enum Kind {
    KEPT("kept"),
    /** It keeps its IPs, but has no endpoint to announce them for. */
    IDLE("idle"),
    ASSIGNED("assigned"),
    PENDING("pending"),
    /** Starling does not serve its class. */
    OTHER("other"),
    CHANGED("CHANGED"),
    SILENT("SILENT");

    private final String word;

    Kind(String word) {
      this.word = word;
    }

    public String word() {
      return word;
    }
  }

  public boolean isLoss() {
    return kind == Kind.CHANGED || kind == Kind.SILENT;
  }
}
