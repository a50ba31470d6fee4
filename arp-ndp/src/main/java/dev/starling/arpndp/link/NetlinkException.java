package dev.starling.arpndp.link;

import java.io.IOException;
import org.jetbrains.annotations.ApiStatus.Internal;

/** A netlink request has failed, or its reply is malformed. */
@Internal
public final class NetlinkException extends IOException {
  /** The error of a change without CAP_NET_ADMIN. */
  static final int EPERM = 1;

  static final int EEXIST = 17;
  static final int ENODEV = 19;
  static final int EADDRNOTAVAIL = 99;

  private static final long serialVersionUID = 1;

  NetlinkException(String message) {
    super(message);
  }
}
