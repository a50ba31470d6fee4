package dev.starling.arpndp.netlink;

import java.io.IOException;

/** A netlink request has failed, or its reply is malformed. */
public final class NetlinkException extends IOException {
  /** The error of a change without CAP_NET_ADMIN. */
  public static final int EPERM = 1;

  public static final int ENOENT = 2;
  public static final int EBUSY = 16;
  public static final int EEXIST = 17;
  public static final int ENODEV = 19;
  public static final int EOPNOTSUPP = 95;
  public static final int EADDRNOTAVAIL = 99;

  private static final long serialVersionUID = 1;

  public NetlinkException(String message) {
    super(message);
  }
}
