package dev.starling.netfilter;

import dev.starling.arpndp.link.NetlinkSocket;
import java.io.IOException;

/** The kernel has answered a request with an error. */
public final class RefusedException extends IOException {
  static final int EPERM = 1;
  static final int ENOENT = 2;
  static final int EEXIST = 17;

  private static final long serialVersionUID = 1;

  final int errno;

  RefusedException(int errno) {
    super(NetlinkSocket.failure(errno).getMessage());
    this.errno = errno;
  }
}
