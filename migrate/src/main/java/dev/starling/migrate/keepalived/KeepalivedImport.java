package dev.starling.migrate.keepalived;

import dev.starling.migrate.keepalived.Preprocessor.Line;
import dev.starling.settings.config.CommandValues;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Converts the keepalived files of a group of hosts to one settings file. */
public final class KeepalivedImport {
  /** A host's main file, and its host name if the user has given it. */
  public record Input(Path file, @Nullable String name) {}

  /**
   * What an import gives.
   *
   * @param settings the YAML text; null if the files have no instance with an address
   * @param report the lines that list what was not carried over
   * @param remainders the keepalived.conf that must run beside Starling, by the name of each host
   *     that needs one
   */
  public record Result(
      @Nullable String settings, List<String> report, Map<String, String> remainders) {}

  private final Sources sources;
  private final Budget budget = new Budget();
  private final ImportReport report = new ImportReport();
  private final List<KeepalivedHost> hosts = new ArrayList<>();
  private final List<HostFile> files = new ArrayList<>();
  private final Map<String, String> unknownLinks = new HashMap<>();

  private KeepalivedImport(Sources sources) {
    this.sources = sources;
  }

  /**
   * Converts one file for each host, or one file whose conditionals name the hosts.
   *
   * @throws ImportException if a file cannot be read, is malformed or exceeds a limit
   */
  public static Result convert(List<Input> inputs, Sources sources) {
    KeepalivedImport conversion = new KeepalivedImport(sources);
    inputs.forEach(input -> conversion.read(input, inputs.size() == 1));
    String settings = conversion.settings();
    Map<String, String> remainders = new LinkedHashMap<>();
    for (HostFile file : conversion.files) {
      if (!file.virtualServers().isEmpty()) {
        String name =
            Objects.requireNonNullElse(file.host().name(), "host-" + file.host().number());
        remainders.put(name, Remainder.of(file, conversion.report));
      }
      UnreadDirectives.report(file.root(), conversion.report);
    }
    return new Result(settings, conversion.report.lines(), remainders);
  }

  private void read(Input input, boolean only) {
    Path file = input.file();
    if (input.name() != null) {
      // keepalived compares conditionals with the first label of the host name.
      addHost(file, input.name(), input.name().replaceFirst("\\..*", ""), file.toString());
      return;
    }
    List<String> ids = conditionalIds(file);
    if (!ids.isEmpty() && !only) {
      throw new ImportException(
          file
              + ": its @ conditionals depend on the host's name; give NAME=FILE for each host, or"
              + " this file alone",
          false);
    }
    for (String id : ids) {
      addHost(file, CommandValues.node(id, _ -> {}), id, file + " as @" + id);
    }
    if (ids.size() < 2) {
      addHost(file, null, null, file + (ids.isEmpty() ? "" : " as any other host"));
    }
  }

  /** A definition for one host may hold conditionals for further hosts. */
  private List<String> conditionalIds(Path file) {
    Budget scratch = new Budget();
    List<String> ids = new ArrayList<>();
    for (int i = -1; i < ids.size() && ids.size() <= Budget.HOSTS; i++) {
      Preprocessor trial =
          new Preprocessor(sources, scratch, new ImportReport(), file, i < 0 ? null : ids.get(i));
      try {
        trial.read();
      } catch (ImportException e) {
        // The file need not be valid for a host that it does not name.
        if (i >= 0 || trial.ids().isEmpty()) {
          throw e;
        }
      }
      trial.ids().stream()
          .filter(id -> !ids.contains(id))
          .limit(Budget.HOSTS + 1)
          .forEach(ids::add);
    }
    return ids;
  }

  private void addHost(Path file, @Nullable String name, @Nullable String id, String origin) {
    if (hosts.size() == Budget.HOSTS) {
      throw new ImportException("the files name more than " + Budget.HOSTS + " hosts", false);
    }
    List<Line> lines = new Preprocessor(sources, budget, report, file, id).read();
    Directive root = Parser.parse(file.toString(), lines, budget, report);
    String routerId =
        root.all("global_defs").stream()
            .flatMap(global -> global.children().stream())
            .filter(directive -> directive.keyword().equals("router_id"))
            .map(directive -> ", router_id " + directive.value())
            .reduce("", (_, last) -> last);
    var beside = new Includes(sources, budget, Includes.folderOf(file));
    List<Instance> instances = new InstanceReader(root, beside, unknownLinks, report).read();
    hosts.add(new KeepalivedHost(hosts.size() + 1, name, origin + routerId, instances));
    files.add(new HostFile(hosts.getLast(), root, beside));
  }

  private @Nullable String settings() {
    List<KeepalivedService> services = new ArrayList<>();
    for (KeepalivedService service : KeepalivedService.of(hosts)) {
      if (!service.vips().isEmpty()) {
        services.add(service);
        continue;
      }
      for (Instance instance : service.instances()) {
        report.missing(
            instance.block(),
            "it has no virtual address, so it is left out with its checks and scripts; if a"
                + " script moves an IP through a cloud's API, see docs/guides/provider.md");
      }
    }
    if (services.isEmpty()) {
      return null;
    }
    KeepalivedCluster cluster = new KeepalivedCluster(hosts, report);
    String settings = new SettingsWriter(cluster, files, services, report).write();
    Validator.requireGood(settings, hosts.getFirst(), cluster.isIpv6());
    return settings;
  }
}
