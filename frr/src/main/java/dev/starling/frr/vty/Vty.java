package dev.starling.frr.vty;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A connection to a daemon's vty socket, for one thread. A command ends with a NUL; its reply ends
 * with three NULs and a status byte. No exception names a command, which may have a password. An
 * {@link EOFException} means that the daemon has closed the connection.
 */
public final class Vty implements AutoCloseable {
  /** FRR drops a command of about 3,600 bytes without a reply. */
  static final int COMMAND_MAX = 3_000;

  static final int REPLY_BYTES_MAX = 4 << 20;
  private static final int END_NULS = 3;
  private static final Reply UNFIT =
      new Reply(false, "not sent: it is too long, or has a character outside printable ASCII");

  /** A daemon's answer to one command. */
  public record Reply(boolean accepted, String text) {
    @Override
    public String toString() {
      return accepted ? "accepted" : "refused";
    }
  }

  private final SocketChannel channel;
  private final Selector selector;
  private final Duration patience;
  private final ByteBuffer input = ByteBuffer.allocate(16_384);
  private ByteArrayOutputStream text = new ByteArrayOutputStream();
  private int nuls;

  private Vty(SocketChannel channel, Selector selector, Duration patience) {
    this.channel = channel;
    this.selector = selector;
    this.patience = patience;
  }

  /**
   * Connects without waiting.
   *
   * @param patience how long the daemon may take for each reply
   */
  public static Vty connect(Path socket, Duration patience) throws IOException {
    SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
    try {
      channel.configureBlocking(false);
      if (!channel.connect(UnixDomainSocketAddress.of(socket))) {
        throw new SocketTimeoutException("it accepts no connection");
      }
      return new Vty(channel, Selector.open(), patience);
    } catch (IOException e) {
      channel.close();
      throw e;
    }
  }

  /** Wakes the selector when the daemon closes the connection. */
  public void watch(Selector other) throws IOException {
    channel.register(other, SelectionKey.OP_READ);
  }

  /** Throws if the daemon has closed the connection, or has sent something unasked. */
  public void checkIdle() throws IOException {
    read(new ArrayList<>(), 0);
  }

  /** Sends one command. */
  public Reply send(String command) throws IOException {
    return send(List.of(command)).getFirst();
  }

  /**
   * Sends the commands without waiting in between, and returns a reply for each. A command with a
   * control character, which could begin another command, is refused here and not sent.
   */
  public List<Reply> send(List<String> commands) throws IOException {
    StringBuilder lines = new StringBuilder();
    List<Integer> unfit = new ArrayList<>();
    for (int i = 0; i < commands.size(); i++) {
      if (isFit(commands.get(i))) {
        lines.append(commands.get(i)).append('\0');
      } else {
        unfit.add(i);
      }
    }
    ByteBuffer output = ByteBuffer.wrap(lines.toString().getBytes(StandardCharsets.US_ASCII));
    List<Reply> replies = exchange(output, commands.size() - unfit.size());
    unfit.forEach(index -> replies.add(index, UNFIT));
    return replies;
  }

  private static boolean isFit(String command) {
    for (int i = 0; i < command.length(); i++) {
      if (command.charAt(i) < ' ' || command.charAt(i) > '~') {
        return false;
      }
    }
    return command.length() <= COMMAND_MAX;
  }

  private List<Reply> exchange(ByteBuffer output, int count) throws IOException {
    List<Reply> replies = new ArrayList<>();
    long deadline = System.nanoTime() + patience.toNanos();
    while (replies.size() < count) {
      if (output.hasRemaining()) {
        write(output);
      }
      // Before the read, so that a pause of this process is not blamed on the daemon.
      long left = deadline - System.nanoTime();
      int before = replies.size();
      boolean progress = read(replies, count);
      if (replies.size() > before) {
        deadline = System.nanoTime() + patience.toNanos();
      } else if (left <= 0) {
        throw new SocketTimeoutException("no reply within " + patience.toMillis() + " ms");
      } else if (!progress) {
        int write = output.hasRemaining() ? SelectionKey.OP_WRITE : 0;
        channel.register(selector, SelectionKey.OP_READ | write);
        selector.select(_ -> {}, Duration.ofNanos(left).toMillis() + 1);
      }
    }
    return replies;
  }

  private void write(ByteBuffer output) throws EOFException {
    try {
      channel.write(output);
    } catch (IOException e) {
      throw ended();
    }
  }

  private int fill() throws EOFException {
    int length;
    try {
      length = channel.read(input.clear());
    } catch (IOException e) {
      throw ended();
    }
    if (length < 0) {
      throw ended();
    }
    return length;
  }

  private static EOFException ended() {
    return new EOFException("it closed the connection");
  }

  private boolean read(List<Reply> replies, int count) throws IOException {
    int length = fill();
    byte[] bytes = input.array();
    int start = 0;
    for (int i = 0; i < length; i++) {
      if (replies.size() == count) {
        throw new IOException("it sent a reply without a command");
      }
      if (nuls == END_NULS) {
        replies.add(new Reply(bytes[i] == 0, text.toString(StandardCharsets.UTF_8)));
        text = new ByteArrayOutputStream();
        nuls = 0;
        start = i + 1;
      } else if (bytes[i] == 0) {
        text.write(bytes, start, i - start);
        nuls++;
        start = i + 1;
      } else {
        nuls = 0;
      }
    }
    text.write(bytes, start, length - start);
    if (text.size() > REPLY_BYTES_MAX) {
      throw new IOException("its reply is longer than " + REPLY_BYTES_MAX + " bytes");
    }
    return length > 0;
  }

  @Override
  public void close() throws IOException {
    try (channel) {
      selector.close();
    }
  }
}
