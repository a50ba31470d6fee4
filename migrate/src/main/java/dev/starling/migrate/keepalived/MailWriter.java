package dev.starling.migrate.keepalived;

import dev.starling.migrate.keepalived.ImportReport.Kind;
import dev.starling.migrate.keepalived.KeepalivedService.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Turns {@code smtp_alert} into a shell command that hands the mail to keepalived's server. */
final class MailWriter {
  /** These need no quotes in a shell, a URL or a header. */
  private static final Pattern ADDRESS = Pattern.compile("\\w[\\w.+-]*(@[\\w.-]+)?");

  private static final Pattern SERVER =
      Pattern.compile("([\\w.-]+|\\[[0-9a-fA-F:.]+])(:[0-9]{1,5})?(/[\\w.-]+)?");

  private final List<HostFile> files;
  private final ImportReport report;

  MailWriter(List<HostFile> files, ImportReport report) {
    this.files = files;
    this.report = report;
  }

  /** Returns the command of the best host that sends mail for a service, or null. */
  @Nullable String command(KeepalivedService service) {
    List<String> commands = new ArrayList<>();
    List<Directive> switches = new ArrayList<>();
    for (Member member : service.ranked()) {
      HostFile file = HostFile.of(member.host(), files);
      List<Directive> own = switchesOn(member, file);
      String command = own.isEmpty() ? null : command(file, own);
      if (command != null) {
        commands.add(command);
        switches.addAll(own);
      }
    }
    boolean alike =
        commands.size() == service.members().size() && commands.stream().distinct().count() == 1;
    for (Directive line : switches) {
      report.changed(
          line,
          "onStateChange sends one mail for each change of a service, with another subject;"
              + " install curl"
              + (alike ? "" : "; the hosts' mail settings differ, and all now use the same"));
    }
    return commands.isEmpty() ? null : commands.getFirst();
  }

  /** Returns the lines that turn mail on for a host's instances and groups. */
  private List<Directive> switchesOn(Member member, HostFile file) {
    Directive general = global(file, "smtp_alert");
    Directive vrrp = global(file, "smtp_alert_vrrp");
    List<Directive> blocks = new ArrayList<>();
    for (Instance instance : member.instances()) {
      blocks.add(instance.block());
      file.root().peek("vrrp_sync_group").stream()
          .filter(group -> group.value().equals(instance.group()))
          .forEach(blocks::add);
    }
    List<Directive> found = new ArrayList<>();
    for (Directive block : blocks) {
      Directive own = block.last(report, "smtp_alert");
      Directive line = own != null ? own : vrrp != null ? vrrp : general;
      if (line != null && !line.value().matches("off|false|no")) {
        found.add(line);
      }
    }
    return found;
  }

  private @Nullable String command(HostFile file, List<Directive> switches) {
    List<String> recipients =
        file.root().peek("global_defs").stream()
            .flatMap(global -> global.entries("notification_email").stream())
            .map(entry -> address(entry.words()))
            .toList();
    Directive server = global(file, "smtp_server");
    if (server == null || recipients.isEmpty()) {
      return refuse(
          switches, "keepalived sends no mail without notification_email and smtp_server");
    }
    Directive helo = global(file, "smtp_helo_name");
    String url = url(server, helo);
    Directive from = global(file, "notification_email_from");
    String sender = from == null ? "starling@$h" : address(from.arguments());
    if (!SERVER.matcher(url).matches()
        || !recipients.stream().allMatch(ADDRESS.asMatchPredicate())
        || (from != null && !ADDRESS.matcher(sender).matches())) {
      return refuse(switches, "a mail address or the server's name is not usable");
    }
    Directive timeout = global(file, "smtp_connect_timeout");
    boolean limited = timeout != null && timeout.value().matches("[0-9]{1,6}");
    // keepalived gives the host's full name, which many relays demand.
    return (from == null || helo == null ? "h=$(hostname -f || uname -n); " : "")
        + (global(file, "no_email_faults") == null ? "" : "[ $STARLING_STATE = FAULT ] || ")
        + "printf \"%s\\n\" \"From: "
        + sender
        + "\" \"To: "
        + String.join(", ", recipients)
        + "\" \"Date: $(date -R)\" \"Subject: $STARLING_SERVICE on $STARLING_NODE: $STARLING_STATE\""
        + " \"\" \"It was $STARLING_OLD_STATE. Reason: $STARLING_REASON\" | curl -sS --crlf -T -"
        + (limited ? " --connect-timeout " + Objects.requireNonNull(timeout).value() : "")
        + " --mail-from "
        + sender
        + " --mail-rcpt "
        + String.join(" --mail-rcpt ", recipients)
        + " \"smtp://"
        + url
        + (helo == null ? "/$h" : "")
        + "\"";
  }

  /** curl takes the name for HELO from the path. */
  private static String url(Directive server, @Nullable Directive helo) {
    String host = server.value().contains(":") ? "[" + server.value() + "]" : server.value();
    String port = server.arguments().size() > 1 ? ":" + server.arguments().get(1) : "";
    return host + port + (helo == null ? "" : "/" + helo.value());
  }

  /** An address may follow a name, in angle brackets. */
  private static String address(List<String> words) {
    return String.join(" ", words).replaceFirst("^[^<]*<(.*@.*)>$", "$1");
  }

  private @Nullable String refuse(List<Directive> switches, String cause) {
    String text = cause + "; correct that and import again, or see docs/guides/commands.md";
    switches.forEach(line -> report.add(Kind.MISSING, line, text));
    return null;
  }

  private static @Nullable Directive global(HostFile file, String keyword) {
    List<Directive> lines = file.globals(keyword);
    lines.forEach(Directive::markRead);
    return lines.isEmpty() ? null : lines.getLast();
  }
}
