package dev.starling.arpndp.pcap;

import com.sun.jna.NativeLibrary;
import com.sun.jna.Structure;
import dev.starling.arpndp.link.RawSocket;
import java.io.IOException;
import java.lang.reflect.Field;
import org.pcap4j.core.BpfProgram;
import org.pcap4j.core.BpfProgram.BpfCompileMode;
import org.pcap4j.core.NotOpenException;
import org.pcap4j.core.PcapHandle;
import org.pcap4j.core.PcapNativeException;

/**
 * Sets the filter of a capture's socket in one system call. libpcap's own call rejects all frames
 * between the old filter and the new one, which loses requests for the other IPs.
 */
final class KernelFilter {
  private static final int INSTRUCTION_BYTES = 8;

  private KernelFilter() {}

  /** Sets the first filter of a capture. */
  static void install(PcapHandle handle, CaptureFilter filter)
      throws PcapNativeException, NotOpenException {
    // libpcap applies this one to its first frames itself, even after a replacement.
    String wide = "(%s) or (%s)".formatted(CaptureFilter.ALL.expression(), filter.expression());
    try {
      handle.setFilter(wide, BpfCompileMode.OPTIMIZE);
    } catch (PcapNativeException _) {
      handle.setFilter(CaptureFilter.ALL.expression(), BpfCompileMode.OPTIMIZE);
    }
    replace(handle, filter);
  }

  static void replace(PcapHandle handle, CaptureFilter filter)
      throws PcapNativeException, NotOpenException {
    if (!tryAttach(handle, filter)) {
      // The kernel limits the sum of the old and the new filter. The short one may have to stay.
      if (!tryAttach(handle, CaptureFilter.ALL)) {
        // This may lose a frame, but keeps the link open.
        handle.setFilter(CaptureFilter.ALL.expression(), BpfCompileMode.OPTIMIZE);
      }
      var _ = tryAttach(handle, filter);
    }
  }

  private static boolean tryAttach(PcapHandle handle, CaptureFilter filter)
      throws NotOpenException {
    try {
      attach(handle, filter);
      return true;
    } catch (PcapNativeException _) {
      return false;
    }
  }

  private static void attach(PcapHandle handle, CaptureFilter filter)
      throws PcapNativeException, NotOpenException {
    BpfProgram program =
        handle.compileFilter(
            filter.expression(), BpfCompileMode.OPTIMIZE, PcapHandle.PCAP_NETMASK_UNKNOWN);
    try {
      var compiled = (Structure) field(program, "program");
      int bytes = INSTRUCTION_BYTES * (int) compiled.readField("bf_len");
      var code = (Structure) compiled.readField("bf_insns");
      int socket =
          NativeLibrary.getInstance(System.getProperty("org.pcap4j.core.pcapLibName", "pcap"))
              .getFunction("pcap_fileno")
              .invokeInt(new Object[] {field(handle, "handle")});
      RawSocket.filter(socket, code.getPointer().getByteArray(0, bytes));
    } catch (IOException | ReflectiveOperationException e) {
      throw new PcapNativeException("cannot set the filter: " + e, e);
    } finally {
      program.free();
    }
  }

  /** pcap4j offers neither the socket nor the compiled filter. */
  private static Object field(Object owner, String name) throws ReflectiveOperationException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field.get(owner);
  }
}
