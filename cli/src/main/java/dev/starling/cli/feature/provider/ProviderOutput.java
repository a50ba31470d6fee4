package dev.starling.cli.feature.provider;

import dev.starling.cli.status.FeatureOutput;
import dev.starling.core.announce.provider.RouteCommand;
import dev.starling.status.node.NodeStatus;
import org.jspecify.annotations.Nullable;

/** Has {@code starling status} tell an IP that a provider routes from one that ARP announces. */
final class ProviderOutput implements FeatureOutput {
  private static final Term PROVIDER =
      new Term("provider", "this node owns the IP, and has had the provider route it here");

  @Override
  public @Nullable Term announcedAs(NodeStatus.Ip ip) {
    return ip.links().contains(RouteCommand.DELIVERY) ? PROVIDER : null;
  }
}
