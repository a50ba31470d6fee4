package dev.starling.membership.jgroups.peers;

import dev.starling.membership.MemberId;
import dev.starling.membership.Subgroups;
import dev.starling.membership.View;
import dev.starling.membership.ViewId;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jgroups.Address;
import org.jgroups.MergeView;
import org.jgroups.PhysicalAddress;
import org.jgroups.stack.IpAddress;
import org.jgroups.util.UUID;

/** Converts between JGroups' addresses and views and Starling's. */
public final class JGroupsAddresses {
  private JGroupsAddresses() {}

  /** Returns the JGroups address of {@code member}: 16 bytes on the wire. */
  public static UUID address(MemberId member) {
    return new UUID(member.node(), member.incarnation());
  }

  /** Returns the member with this address; empty for a kind of address that no speaker has. */
  public static Optional<MemberId> member(Address address) {
    return address instanceof UUID uuid
        ? Optional.of(new MemberId(uuid.getMostSignificantBits(), uuid.getLeastSignificantBits()))
        : Optional.empty();
  }

  /** Converts a view's id; empty if its creator is no speaker. */
  public static Optional<ViewId> viewId(org.jgroups.ViewId id) {
    return member(id.getCreator()).map(creator -> new ViewId(creator, id.getId()));
  }

  /** Converts a view; empty if it does not consist of speakers. */
  public static Optional<View> view(org.jgroups.View view) {
    List<MemberId> members = members(view.getMembers().stream());
    if (members.isEmpty()) {
      return Optional.empty();
    }
    List<List<MemberId>> subgroups =
        view instanceof MergeView merge
            ? Subgroups.of(
                merge.getSubgroups().stream()
                    .map(
                        group ->
                            new Subgroups.Merged(
                                group.getViewId().getId(), members(group.getMembers().stream())))
                    .toList(),
                members::contains)
            : List.of();
    return viewId(view.getViewId()).map(id -> new View(id, members, subgroups));
  }

  /** Converts the speakers among {@code addresses}, in their order. */
  public static List<MemberId> members(Stream<Address> addresses) {
    return addresses.flatMap(address -> member(address).stream()).toList();
  }

  public static InetSocketAddress socket(PhysicalAddress address) {
    IpAddress ip = (IpAddress) address;
    return new InetSocketAddress(ip.getIpAddress(), ip.getPort());
  }

  public static PhysicalAddress physical(InetSocketAddress address) {
    return new IpAddress(address.getAddress(), address.getPort());
  }
}
