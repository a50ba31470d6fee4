package dev.starling.speaker.core.restart;

import dev.starling.speaker.core.FieldCodec;
import dev.starling.speaker.core.cluster.MemberTable;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The {@link RestartField} of each peer. */
final class PeerDeclarations {
  private record Entry(List<Byte> bytes, RestartField field) {}

  private final MemberTable members;
  private Map<String, Entry> byNode = Map.of();
  private long membersRevision = -1;

  PeerDeclarations(MemberTable members) {
    this.members = members;
  }

  /** Reads the members' fields, and returns whether any has changed. */
  boolean update() {
    if (membersRevision == members.revision()) {
      return false;
    }
    membersRevision = members.revision();
    Map<String, Entry> next = new TreeMap<>();
    members
        .field(FieldCodec.RESTART)
        .forEach(
            (node, bytes) -> {
              Entry known = byNode.get(node);
              boolean same = known != null && known.bytes.equals(bytes);
              next.put(node, same ? known : new Entry(bytes, RestartField.parse(bytes)));
            });
    boolean changed = !next.equals(byNode);
    byNode = next;
    return changed;
  }

  RestartField of(String node) {
    Entry entry = byNode.get(node);
    return entry == null ? RestartField.NONE : entry.field;
  }

  Stream<RestartField> all() {
    return byNode.values().stream().map(Entry::field);
  }
}
