package dev.starling.chaos.links;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.observe.TcpServer;
import java.io.Closeable;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;

/**
 * On each host, a TCP and a UDP server that reply with the host's name and the client's address. A
 * TCP connection then echoes, and a datagram's reply has the size that the request asks for.
 */
final class NamedServers implements AutoCloseable {
  static final int PORT = 7_200;
  private static final int LIMIT_MILLIS = 10_000;

  private final List<Closeable> sockets = new CopyOnWriteArrayList<>();

  /** An open connection, and the host that serves it. */
  record Served(Socket socket, String node) {
    /** Whether so many bytes come back. */
    boolean echoes(int bytes) {
      try {
        socket.getOutputStream().write(new byte[bytes]);
        return socket.getInputStream().readNBytes(bytes).length == bytes;
      } catch (IOException _) {
        return false;
      }
    }
  }

  /** A UDP server must be bound to each IP, or it replies from another address. */
  void start(String node, Namespace host, int port, List<String> udpIps) {
    sockets.add(TcpServer.echoing(host, node, port)::close);
    for (String ip : udpIps) {
      DatagramSocket socket = host.call(() -> new DatagramSocket(new InetSocketAddress(ip, port)));
      sockets.add(socket);
      background(
          () -> {
            var request = new DatagramPacket(new byte[8_192], 8_192);
            socket.receive(request);
            int size = ByteBuffer.wrap(request.getData()).getInt();
            request.setData(greeting(node, request.getAddress(), size));
            socket.send(request);
          });
    }
  }

  private static byte[] greeting(String node, InetAddress client, int size) {
    return Arrays.copyOf(
        (node + " " + client.getHostAddress() + " ").getBytes(StandardCharsets.US_ASCII), size);
  }

  private interface Round {
    void run() throws IOException;
  }

  private static void background(Round round) {
    Thread.ofPlatform()
        .daemon()
        .start(
            () -> {
              try {
                while (true) {
                  round.run();
                }
              } catch (IOException _) {
                // The socket is closed.
              }
            });
  }

  /**
   * Opens connections to the IPs in turn, and checks that each server sees the client's address.
   */
  List<Served> connect(Namespace client, List<String> ips, int port, int count) {
    return client.call(
        () -> {
          List<Served> all = new ArrayList<>();
          for (int i = 0; i < count; i++) {
            Socket socket = SocketChannel.open().socket();
            sockets.add(socket);
            socket.setSoTimeout(LIMIT_MILLIS);
            socket.connect(new InetSocketAddress(ips.get(i % ips.size()), port), LIMIT_MILLIS);
            List<String> greeting = TcpServer.exchange(socket);
            assertThat(greeting.getLast()).isEqualTo(socket.getLocalAddress().getHostAddress());
            all.add(new Served(socket, greeting.getFirst()));
          }
          return all;
        });
  }

  DatagramSocket flow(Namespace client, String ip) throws IOException {
    DatagramSocket socket = client.call(DatagramSocket::new);
    sockets.add(socket);
    socket.connect(new InetSocketAddress(ip, PORT));
    socket.setSoTimeout(LIMIT_MILLIS);
    return socket;
  }

  /** Sends a datagram, and returns the host that replies with one of the same size. */
  static String ask(DatagramSocket flow, int size) throws IOException {
    var packet = new DatagramPacket(ByteBuffer.allocate(size).putInt(size).array(), size);
    flow.send(packet);
    flow.receive(packet);
    String reply = new String(packet.getData(), StandardCharsets.US_ASCII);
    return reply.substring(0, reply.indexOf(' '));
  }

  static Map<String, Long> count(List<Served> connections) {
    return connections.stream()
        .collect(Collectors.groupingBy(Served::node, TreeMap::new, Collectors.counting()));
  }

  /** Closes the clients' ends. */
  static void close(List<Served> connections) throws IOException {
    for (Served each : connections) {
      each.socket.close();
    }
  }

  @Override
  public void close() throws IOException {
    for (Closeable socket : sockets) {
      socket.close();
    }
  }
}
