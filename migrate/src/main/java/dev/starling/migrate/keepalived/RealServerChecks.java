package dev.starling.migrate.keepalived;

import dev.starling.election.ServiceIp;
import dev.starling.migrate.keepalived.ImportReport.Kind;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Converts the checkers of a {@code real_server} to checks that each host runs on itself. */
final class RealServerChecks {
  private static final long DELAY_LOOP_MILLIS = 60_000;
  private static final long CONNECT_TIMEOUT_MILLIS = 5_000;
  private static final int FALL_MAX = 1_000;

  private final @Nullable String defaultUser;
  private final ImportReport report;

  /**
   * A checker in its place.
   *
   * @param scopes the virtual server, the real server and the checker; the last with an option wins
   */
  private record Checker(List<Directive> scopes, ServiceIp address, int port) {
    Directive block() {
      return scopes.getLast();
    }
  }

  RealServerChecks(@Nullable String defaultUser, ImportReport report) {
    this.defaultUser = defaultUser;
    this.report = report;
  }

  /** Returns the keys of each check, which do not depend on the real server's address. */
  Set<List<String>> of(Directive server, Directive real, ServiceIp address, int port)
      throws Unconvertible {
    Set<List<String>> checks = new LinkedHashSet<>();
    for (Directive block : real.children()) {
      var checker = new Checker(List.of(server, real, block), address, port);
      for (List<String> keys : probes(checker)) {
        block.markRead();
        List<String> check = new ArrayList<>(keys);
        check.addAll(timing(checker));
        String fault = Validator.faultOf("checks", "{" + String.join(", ", check) + "}");
        if (fault != null && !keys.toString().contains("<FILL-IN-")) {
          throw new Unconvertible(block, fault, "correct it and import again");
        }
        checks.add(check);
      }
    }
    return checks;
  }

  private List<List<String>> probes(Checker checker) throws Unconvertible {
    Directive block = checker.block();
    return switch (block.keyword()) {
      case "TCP_CHECK" -> List.of(List.of("tcp: " + Text.yaml(target(checker))));
      case "HTTP_GET" -> urls(checker, "http://");
      case "SSL_GET" -> urls(checker, "https://");
      case "DNS_CHECK" -> List.of(dns(checker));
      case "MISC_CHECK" -> List.of(exec(checker));
      case "SMTP_CHECK", "UDP_CHECK", "BFD_CHECK", "FILE_CHECK" -> {
        report.missing(block, "Starling has no such check; fill in a command that tests the host");
        block.markAllRead();
        yield List.of(List.of("exec: " + Text.yaml(List.of(Script.PLACEHOLDER))));
      }
      default -> List.of();
    };
  }

  private String target(Checker checker) throws Unconvertible {
    Directive ip = checker.block().single(report, "connect_ip");
    if (ip != null && !checker.address.equals(ServiceIp.parse(ip.value()))) {
      throw new Unconvertible(
          ip,
          "it is not the real server, but each host now checks itself",
          "remove it and import again");
    }
    Directive port = checker.block().single(report, "connect_port");
    return "bind:" + (port == null ? String.valueOf(checker.port) : port.value());
  }

  private List<List<String>> urls(Checker checker, String scheme) throws Unconvertible {
    String target = scheme + target(checker);
    List<List<String>> checks = new ArrayList<>();
    for (Directive url : checker.block().all("url")) {
      Directive path = url.single(report, "path");
      if (path == null || !path.value().startsWith("/")) {
        throw new Unconvertible(url, "it has no path from /", "correct it and import again");
      }
      List<String> codes =
          url.all("status_code").stream().flatMap(line -> line.arguments().stream()).toList();
      List<String> keys = new ArrayList<>();
      keys.add("http: " + Text.yaml(target + path.value()));
      keys.add("status: " + Text.yaml(codes.isEmpty() ? List.of("200-299") : codes));
      Directive host = url.single(report, "virtualhost");
      Directive inherited = option(checker, "virtualhost");
      host = host == null ? inherited : host;
      if (host != null) {
        keys.add("host: " + Text.yaml(host.value()));
      }
      checks.add(keys);
    }
    if (checks.isEmpty()) {
      report.missing(checker.block(), "it has no url, so keepalived ignores it; add the check");
      checker.block().markAllRead();
    }
    return checks;
  }

  private List<String> dns(Checker checker) throws Unconvertible {
    Directive block = checker.block();
    Directive name = block.single(report, "name");
    Directive type = block.single(report, "type");
    report.changed(block, "the answer must now have a record of that name and type");
    return List.of(
        "dns: " + Text.yaml(name == null ? "." : name.value()),
        "type: " + Text.yaml(type == null ? "SOA" : type.value()),
        "server: " + Text.yaml(target(checker)));
  }

  private List<String> exec(Checker checker) throws Unconvertible {
    Directive block = checker.block();
    if (InstanceReader.has(block, "misc_dynamic")) {
      throw new Unconvertible(
          block.all("misc_dynamic").getLast(), "balance takes no weight from an exit code");
    }
    Directive user = block.last(report, "user");
    String name = user == null ? defaultUser : Script.user(user.arguments(), user, report);
    Directive path = block.single(report, "misc_path");
    Script script = path == null ? null : Script.of(path, name, report);
    if (script == null) {
      throw new Unconvertible(block, "it has no misc_path", "correct it and import again");
    }
    String loopback = checker.address.isIpv6() ? "::1" : "127.0.0.1";
    String whole = checker.address.isIpv6() ? "[\\w:]" : "[\\w.]";
    Pattern own =
        Pattern.compile(
            "(?i)(?<!" + whole + ")" + Pattern.quote(checker.address.text()) + "(?!" + whole + ")");
    List<String> argv =
        script.argv().stream().map(word -> own.matcher(word).replaceAll(loopback)).toList();
    report.changed(
        block,
        "each host now runs it to test itself"
            + (argv.equals(script.argv()) ? "" : ", with " + loopback + " for its address")
            + "; make sure that the command does so");
    String exec = "exec: " + Text.yaml(argv);
    return name == null ? List.of(exec) : List.of(exec, "user: " + Text.yaml(name));
  }

  /**
   * keepalived retries at another pace than it polls. A check has one interval, so it takes the
   * shorter, and a failure must last as long as all retries.
   */
  private List<String> timing(Checker checker) {
    String kind = checker.block().keyword();
    long loop = millis(checker, "delay_loop", DELAY_LOOP_MILLIS);
    long pause =
        millis(
            checker,
            "delay_before_retry",
            kind.endsWith("_GET") ? 3_000 : kind.equals("DNS_CHECK") ? loop : 1_000);
    int usual = kind.equals("MISC_CHECK") ? 0 : kind.equals("DNS_CHECK") ? 3 : 1;
    Directive retry =
        kind.endsWith("_GET") ? option(checker, "retry", "nb_get_retry") : option(checker, "retry");
    int retries =
        retry == null ? usual : retry.integerOf(report, retry.value(), 0, FALL_MAX, usual);
    long interval = Math.clamp(retries == 0 ? loop : Math.min(loop, pause), 50, 3_600_000);
    if (interval != loop) {
      report.add(
          Kind.CHANGED,
          checker.block(),
          "it now runs every " + Text.duration(interval) + ", not only while it retries");
    }
    long timeout = millis(checker, "connect_timeout", CONNECT_TIMEOUT_MILLIS);
    if (kind.equals("MISC_CHECK")) {
      timeout = millis(checker, "misc_timeout", loop);
    }
    return List.of(
        "interval: " + Text.duration(interval),
        "timeout: " + Text.duration(Math.clamp(timeout, 10, 600_000)),
        "rise: 1",
        "fall: " + Math.min(FALL_MAX, 1 + Math.ceilDiv(retries * pause, interval)));
  }

  private long millis(Checker checker, String keyword, long fallback) {
    long millis = fallback;
    for (Directive scope : checker.scopes) {
      millis = scope.millis(report, keyword, millis);
    }
    return millis == 0 ? fallback : millis;
  }

  private @Nullable Directive option(Checker checker, String... keywords) {
    Directive found = null;
    for (Directive scope : checker.scopes) {
      Directive own = scope.single(report, keywords);
      found = own == null ? found : own;
    }
    return found;
  }
}
