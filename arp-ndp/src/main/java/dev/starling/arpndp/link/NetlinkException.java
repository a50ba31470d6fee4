package dev.starling.arpndp.link;

import java.io.IOException;
import org.jetbrains.annotations.ApiStatus.Internal;

/** A netlink request has failed, or its reply is malformed. */
@Internal
public final class NetlinkException extends IOException {
  /** The error of a change without CAP_NET_ADMIN. */
  public static final int EPERM = 1;

  static final int EEXIST = 17;
  static final int ENODEV = 19;
  static final int EADDRNOTAVAIL = 99;

  private static final long serialVersionUID = 1;

  private final int errno;

  /** {@code errno} is 0 if the kernel has reported no error. */
  public NetlinkException(int errno, String message) {
    super(message);
    this.errno = errno;
  }

  public int errno() {
    return errno;
  }
}
