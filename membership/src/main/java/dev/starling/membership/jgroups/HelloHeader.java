package dev.starling.membership.jgroups;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.function.Supplier;
import org.jgroups.Address;
import org.jgroups.Header;
import org.jgroups.PhysicalAddress;
import org.jgroups.ViewId;
import org.jgroups.stack.IpAddress;
import org.jgroups.util.Bits;
import org.jgroups.util.UUID;
import org.jgroups.util.Util;
import org.jspecify.annotations.Nullable;

/** Describes the sender's view to a host outside that view. */
public final class HelloHeader extends Header {
  private @Nullable Hello hello;

  /** Creates an empty header, which JGroups fills by {@link #readFrom}. */
  public HelloHeader() {}

  HelloHeader(Hello hello) {
    this.hello = hello;
  }

  /**
   * The content of a hello.
   *
   * @param view the sender's view
   * @param viewSize the number of members in that view
   * @param address the sender's cluster address
   * @param number a value for the receiver to echo
   * @param echoes whether {@code echo} is valid
   * @param echo the number of the last hello that the sender has received from the receiver
   */
  public record Hello(
      ViewId view, int viewSize, PhysicalAddress address, long number, boolean echoes, long echo) {}

  Hello hello() {
    if (hello == null) {
      throw new IllegalStateException("nothing read yet");
    }
    return hello;
  }

  @Override
  public short getMagicId() {
    return WireIds.HELLO_HEADER;
  }

  @Override
  public Supplier<? extends Header> create() {
    return HelloHeader::new;
  }

  @Override
  public int serializedSize() {
    Hello content = hello();
    return Util.size(content.view())
        + Util.size((Address) content.address())
        + Integer.BYTES
        + 2 * Long.BYTES
        + 1;
  }

  @Override
  public void writeTo(DataOutput out) throws IOException {
    Hello content = hello();
    Util.writeViewId(content.view(), out);
    Util.writeAddress(content.address(), out);
    out.writeInt(content.viewSize());
    out.writeLong(content.number());
    out.writeBoolean(content.echoes());
    out.writeLong(content.echo());
  }

  @Override
  public void readFrom(DataInput in) throws IOException {
    ViewId view = readView(in);
    PhysicalAddress address = readAddress(in);
    int viewSize = in.readInt();
    if (viewSize < 1) {
      throw new IOException("a view without members");
    }
    hello = new Hello(view, viewSize, address, in.readLong(), in.readBoolean(), in.readLong());
  }

  /**
   * Reads a view id, and accepts only a UUID as its creator. JGroups' own reader would instantiate
   * any address class that the bytes name, or return null.
   */
  private static ViewId readView(DataInput in) throws IOException {
    if (!in.readBoolean() || in.readByte() != Address.UUID_ADDR) {
      throw new IOException("a hello without a speaker's view");
    }
    UUID creator = new UUID();
    creator.readFrom(in);
    return new ViewId(creator, Bits.readLongCompressed(in));
  }

  private static PhysicalAddress readAddress(DataInput in) throws IOException {
    IpAddress address = new IpAddress();
    if (in.readByte() != Address.IP_ADDR) {
      throw new IOException("a hello without an IP address");
    }
    address.readFrom(in);
    if (address.getIpAddress() == null) {
      throw new IOException("a hello from nowhere");
    }
    return address;
  }
}
