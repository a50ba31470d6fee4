package dev.starling.frr.driver;

import dev.starling.election.ServiceIp;
import dev.starling.frr.commands.BfdDiffer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import org.jspecify.annotations.Nullable;

/** Asks the kernel for a source address, by connecting a UDP socket. That sends nothing. */
public final class KernelSources implements BfdDiffer.Sources {
  private static final int MULTIHOP_BFD_PORT = 4784;

  @Override
  public @Nullable ServiceIp towards(ServiceIp peer) {
    try (DatagramChannel channel = DatagramChannel.open()) {
      channel.connect(new InetSocketAddress(peer.address(), MULTIHOP_BFD_PORT));
      return new ServiceIp(((InetSocketAddress) channel.getLocalAddress()).getAddress());
    } catch (IOException | UnsupportedAddressTypeException e) {
      return null;
    }
  }
}
