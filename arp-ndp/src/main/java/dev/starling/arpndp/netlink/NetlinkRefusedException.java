package dev.starling.arpndp.netlink;

import java.io.IOException;

/** The kernel has answered a request with an error. */
public final class NetlinkRefusedException extends IOException {

  private static final long serialVersionUID = 1;

  public final int errno;

  NetlinkRefusedException(int errno) {
    super(NetlinkSocket.failure(errno).getMessage());
    this.errno = errno;
  }
}
