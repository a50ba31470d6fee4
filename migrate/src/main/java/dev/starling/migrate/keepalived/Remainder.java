package dev.starling.migrate.keepalived;

import dev.starling.election.ServiceIp;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Writes a host's keepalived.conf without VRRP, for the virtual servers that need IPVS. */
final class Remainder {
  /** The global definitions that lose nothing without VRRP. */
  private static final String GLOBALS =
      "lvs_(?!id|sync_daemon).*|checker_.*|nftables_ipvs.*|rs_init_notifies|no_checker_emails"
          + "|(smtp_alert|enable_snmp)_checker|snmp_[rv]s_.*|(startup|shutdown)_script.*";

  /** Those that served VRRP too, so that {@link UnreadDirectives} still reports them. */
  private static final String SHARED_GLOBALS =
      "router_id|notification_email.*|smtp_(?!alert_vrrp).*|script_user|enable_script_security"
          + "|set_supplementary_groups|use_symlink_paths|notify_fifo.*|snmp_socket|enable_traps"
          + "|process_names?|bfd_.*|(max|min)_auto_priority.*|nftables_counters|umask|reload_.*";

  private final HostFile file;
  private final ImportReport report;
  private final StringBuilder out =
      new StringBuilder("# keepalived runs these virtual servers, and Starling moves their IPs.\n");

  private Remainder(HostFile file, ImportReport report) {
    this.file = file;
    this.report = report;
  }

  static String of(HostFile file, ImportReport report) {
    return new Remainder(file, report).write();
  }

  /** Whether a virtual server that stays may take the packets of a service, or move its IPs. */
  static boolean serves(HostFile file, List<KeepalivedService> services) {
    return file.virtualServers().stream()
        .anyMatch(
            server ->
                ServiceIp.parse(server.value()) == null
                    || services.stream().anyMatch(service -> service.has(server.value()))
                    || !file.stoppers(server).isEmpty());
  }

  /**
   * The keys of a check that moves the IPs from a host without keepalived, as VRRP did. After a
   * start, keepalived gets 3 s to fill the IPVS table.
   */
  static List<String> check(HostFile file) {
    String process =
        file.globals("process_name").stream()
            .map(Directive::value)
            .filter(name -> name.matches("\\w[\\w.-]*"))
            .reduce("keepalived", (_, last) -> last);
    return List.of(
        "name: \"keepalived (IPVS)\"",
        "exec: " + Text.yaml(Script.processNamed(process)),
        "interval: 500ms",
        "rise: 7");
  }

  private String write() {
    Directive root = file.root();
    root.peek("net_namespace(_ipvs)?|instance|use_pid_dir|child_wait_time")
        .forEach(line -> print(line, ""));
    out.append("global_defs {\n");
    file.globals(GLOBALS + "|" + SHARED_GLOBALS).forEach(line -> print(line, "  "));
    file.globals(GLOBALS).forEach(Directive::markAllRead);
    syncDaemon();
    out.append("}\n");
    definitions("(vrrp_)?track_file", "FILE_CHECK").forEach(this::keep);
    definitions("bfd_instance", "BFD_CHECK").forEach(this::keep);
    root.peek("SSL|virtual_server_group").forEach(this::keep);
    for (Directive server : file.virtualServers()) {
      if (!server.isRead()) {
        report.kept(
            server, "it names no virtual address of a vrrp_instance; remove it if it is unused");
      }
      keep(server);
    }
    return out.toString();
  }

  /** The top-level blocks that a remaining checker of this kind names. */
  private List<Directive> definitions(String keywords, String checker) {
    Set<String> names =
        file.virtualServers().stream()
            .flatMap(server -> server.peek("real_server").stream())
            .flatMap(real -> real.peek(checker).stream())
            .flatMap(check -> check.peek("name|track_file").stream())
            .map(Directive::value)
            .collect(Collectors.toSet());
    return file.root().peek(keywords).stream().filter(it -> names.contains(it.value())).toList();
  }

  /** A sync daemon that names an instance would never start. Its id was that instance's. */
  private void syncDaemon() {
    Map<String, String> ids = new HashMap<>();
    Map<Directive, List<String>> daemons = new LinkedHashMap<>();
    file.globals("lvs_sync_daemon").forEach(line -> daemons.put(line, line.arguments()));
    for (Instance instance : file.host().knownInstances()) {
      ids.put(instance.name(), instance.routerId());
      for (Directive line : instance.block().peek("lvs_sync_daemon_interface")) {
        daemons.put(line, List.of(line.value(), "inst", instance.name()));
      }
    }
    for (Directive line : daemons.keySet()) {
      report.kept(line, "each host runs one sync daemon, which both sends and receives");
    }
    daemons.values().stream()
        .findFirst()
        .ifPresent(words -> line("  lvs_sync_daemon " + withoutInstance(words, ids)));
  }

  private static String withoutInstance(List<String> given, Map<String, String> ids) {
    List<String> words = new ArrayList<>(given);
    // The old form is INTERFACE INSTANCE [ID].
    if (words.size() > 1 && !words.get(1).matches("inst|id|maxlen|port|ttl|group")) {
      words.add(1, "inst");
      if (words.size() > 3 && words.get(3).matches("[0-9]+")) {
        words.add(3, "id");
      }
    }
    int at = words.indexOf("inst");
    if (at > 0 && at + 1 < words.size()) {
      String id = ids.getOrDefault(words.get(at + 1), "");
      words.subList(at, at + 2).clear();
      if (!id.isEmpty() && !words.contains("id")) {
        words.addAll(List.of("id", id));
      }
    }
    return String.join(" ", words);
  }

  private void keep(Directive block) {
    block.markAllRead();
    print(block, "");
  }

  private void print(Directive directive, String indent) {
    switch (directive.keyword()) {
      // A misplaced brace must not bring VRRP back.
      case "vrrp_instance" -> {}
      // keepalived ignores these obsolete lines, but they fail 'keepalived -t'.
      case "nat_mask", "nb_get_retry" ->
          report.add(
              ImportReport.Kind.NEEDLESS,
              directive,
              "keepalived ignores it here, so it is left out");
      case "password" -> {
        report.missing(directive, "it is secret; fill it in for keepalived");
        line(indent + "password " + Text.placeholder("password"));
      }
      default -> {
        line(indent + directive.text() + (directive.isBlock() ? " {" : ""));
        for (Directive child : directive.children()) {
          if (directive.keyword().endsWith("_GET") && child.keyword().equals("nb_get_retry")) {
            line(indent + "  retry " + child.value());
          } else {
            print(child, indent + "  ");
          }
        }
        if (directive.isBlock()) {
          line(indent + "}");
        }
      }
    }
  }

  private void line(String text) {
    out.append(Text.printable(Words.withEscapedSigns(text))).append('\n');
  }
}
