package dev.starling.arpndp.link;

import com.sun.jna.Memory;
import com.sun.jna.NativeLong;
import dev.starling.arpndp.libc.Libc;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.IntPredicate;

/** Asks a card's driver, as ethtool does. Needs no capability. */
public final class Offloads {
  private static final int AF_INET = 2;
  private static final int SOCK_DGRAM_CLOEXEC = 2 | 0x80000;
  private static final int SIOCETHTOOL = 0x8946;
  private static final int ETHTOOL_GDRVINFO = 0x3;
  private static final int ETHTOOL_GFLAGS = 0x25;
  private static final int ETH_FLAG_LRO = 1 << 15;
  private static final int IFNAMSIZ = 16;
  private static final int IFREQ_BYTES = 40;
  private static final int DRVINFO_BYTES = 196;

  private Offloads() {}

  /** Returns the link's driver if large receive offload is known to be on. */
  public static Optional<String> driverWithLro(String link) {
    byte[] name = link.getBytes(StandardCharsets.UTF_8);
    int socket = name.length < IFNAMSIZ ? Libc.socket(AF_INET, SOCK_DGRAM_CLOEXEC, 0) : -1;
    if (socket < 0) {
      return Optional.empty();
    }
    try (var request = new Memory(IFREQ_BYTES);
        var data = new Memory(DRVINFO_BYTES)) {
      request.clear();
      request.write(0, name, 0, name.length);
      request.setPointer(IFNAMSIZ, data);
      IntPredicate ask =
          command -> {
            data.clear();
            data.setInt(0, command);
            return Libc.ioctl(socket, new NativeLong(SIOCETHTOOL), request) == 0;
          };
      boolean on = ask.test(ETHTOOL_GFLAGS) && (data.getInt(Integer.BYTES) & ETH_FLAG_LRO) != 0;
      return on && ask.test(ETHTOOL_GDRVINFO)
          ? Optional.of(data.getString(Integer.BYTES))
          : Optional.empty();
    } finally {
      Libc.close(socket);
    }
  }
}
