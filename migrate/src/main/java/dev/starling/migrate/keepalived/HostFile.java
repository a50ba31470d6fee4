package dev.starling.migrate.keepalived;

import java.util.List;
import java.util.stream.Stream;

/** The keepalived.conf of a host, and the files beside it. */
record HostFile(KeepalivedHost host, Directive root, Includes files) {
  static HostFile of(KeepalivedHost host, List<HostFile> all) {
    return all.stream().filter(it -> it.host.number() == host.number()).findFirst().orElseThrow();
  }

  /** The virtual servers that no setting has replaced so far. */
  List<Directive> virtualServers() {
    return root.peek("virtual_server").stream().filter(server -> !server.isReplaced()).toList();
  }

  /** The lines of {@code global_defs} whose keyword matches a regular expression. */
  List<Directive> globals(String keywords) {
    return root.peek("global_defs").stream().flatMap(it -> it.peek(keywords).stream()).toList();
  }

  /** The commands for a failure in a virtual server that stop keepalived, or could not be read. */
  List<Directive> stoppers(Directive server) {
    return Stream.concat(Stream.of(server), server.peek("real_server").stream())
        .flatMap(block -> block.peek("(notify|quorum)_down").stream())
        .filter(line -> script(line).usesKeepalived() || !script(line).complete())
        .toList();
  }

  ScriptText script(Directive line) {
    return files.script(new Script(List.of(line.value()), null), line.place());
  }
}
