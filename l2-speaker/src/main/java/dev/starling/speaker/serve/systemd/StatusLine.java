package dev.starling.speaker.serve.systemd;

import dev.starling.core.SpeakerStatus;
import dev.starling.core.step.problems.Problem;
import java.util.List;
import java.util.Locale;

/** The summary that {@code systemctl status} shows. */
public final class StatusLine {
  /** The line is built every second, and counting builds the status of each IP. */
  private static final int COUNTED_IPS_MAX = 256;

  /** systemd drops a datagram of more than 4096 bytes. */
  private static final int LENGTH_MAX = 400;

  private StatusLine() {}

  /** Returns the line with a summary of BGP, which is empty for a speaker without it. */
  public static String of(SpeakerStatus status, String bgp, List<Problem> problems) {
    var line = new StringBuilder(status.state().name().toLowerCase(Locale.ROOT).replace('_', ' '));
    SpeakerStatus.ViewStatus view = status.view();
    if (view != null) {
      line.append(", members: ").append(view.members().size());
      line.append(" of ").append(status.expected());
    }
    if (status.ips().size() <= COUNTED_IPS_MAX && (bgp.isEmpty() || !status.ips().isEmpty())) {
      long answered = status.ips().stream().filter(SpeakerStatus.IpStatus::answering).count();
      line.append(", IPs answered: ").append(answered).append(" of ").append(status.ips().size());
    }
    if (!bgp.isEmpty()) {
      line.append(", ").append(bgp);
    }
    if (!problems.isEmpty()) {
      line.append(", problems: ").append(problems.size());
      line.append(". ").append(problems.getFirst().message());
    }
    line.setLength(Math.min(line.length(), LENGTH_MAX));
    return line.toString().replaceAll("\\p{Cntrl}", " ");
  }
}
