package dev.starling.arpndp.libc;

import com.sun.jna.Native;
import com.sun.jna.NativeLong;
import com.sun.jna.Platform;
import com.sun.jna.Pointer;
import java.nio.ByteBuffer;

/**
 * The calls for sockets that Java lacks. After a failure, {@link Native#getLastError} has the error
 * number.
 *
 * <p>Lengths are {@code int}s, which the call widens to a {@code size_t}. JNA converts a {@link
 * NativeLong} by reflection, which costs more than sending a frame.
 */
public final class Libc {
  static {
    Native.register(Libc.class, Platform.C_LIBRARY_NAME);
  }

  private Libc() {}

  public static native int socket(int domain, int type, int protocol);

  public static native int setsockopt(int socket, int level, int name, byte[] value, int length);

  public static native int getsockopt(int socket, int level, int name, int[] value, int[] length);

  public static native int bind(int socket, byte[] address, int length);

  public static native int connect(int socket, byte[] address, int length);

  public static native int listen(int socket, int backlog);

  public static native int send(int socket, byte[] data, int length, int flags);

  public static native int sendto(
      int socket, byte[] data, int length, int flags, byte[] to, int toLength);

  public static native int recv(int socket, byte[] data, int length, int flags);

  public static native int recv(int socket, ByteBuffer data, int length, int flags);

  public static native int recvfrom(
      int socket, byte[] data, int length, int flags, byte[] from, int[] fromLength);

  public static native int poll(int[] sockets, NativeLong count, int millis);

  public static native int ioctl(int socket, NativeLong command, Pointer request);

  public static native int close(int descriptor);

  public static native String strerror(int errno);
}
