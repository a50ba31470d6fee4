package dev.starling.chaos.history.stage;

import dev.starling.chaos.history.judge.Loss;
import dev.starling.chaos.history.judge.Loss.Client;
import dev.starling.chaos.history.judge.Loss.Harm;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.observe.EchoServer;
import dev.starling.chaos.observe.TcpServer;
import dev.starling.chaos.observe.Ticker;
import dev.starling.histories.script.Service;
import java.io.IOException;
import java.net.BindException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The clients of one run of a pair. Half use IPv6, and each client reconnects after a failure. */
final class PairClients implements AutoCloseable {
  /** Of each kind. */
  static final int COUNT = 12;

  /** A connection that is silent for longer is broken. It covers TCP's fourth retransmission. */
  static final int SILENCE_MILLIS = 4_000;

  static final List<String> STICKY_IPS = List.of("10.77.0.107", "fd77::3:107");

  private static final int CONNECT_MILLIS = 2_500;
  private static final int DATAGRAM_MILLIS = 100;
  private static final int DATAGRAM_TRIES = 10;
  private static final int REUSED_PORT = 20_000;
  private static final int EXCHANGES_PER_REUSE = 4;

  private final Stopwatch clock;
  private final Queue<Loss> losses = new ConcurrentLinkedQueue<>();
  private final List<Caller> callers = new ArrayList<>();
  private final List<Ticker> tickers = new ArrayList<>();
  private volatile boolean closed;

  PairClients(Namespace namespace, Stopwatch clock) {
    this.clock = clock;
    for (Client client : Client.values()) {
      Duration pause =
          Duration.ofMillis(
              switch (client) {
                case BUSY_CONNECTION, UDP_FLOW -> 25;
                case REUSED_PORT -> 100;
                case STICKY_CLIENT -> 400;
              });
      for (int number = 0; number < COUNT; number++) {
        Caller caller = new Caller(client, number);
        callers.add(caller);
        tickers.add(new Ticker(namespace, "caller", pause, caller::call));
      }
    }
  }

  /** The address of the clients with this number. */
  static String address(int number) {
    return number % 2 == 0 ? Plan.ipv4Of(200 + number) : Plan.ipv6Of(200 + number);
  }

  List<Loss> losses() {
    return List.copyOf(losses);
  }

  /** The hosts that last served the clients of a kind. The name is empty for a client with none. */
  Set<String> hosts(Client client) {
    return callers.stream()
        .filter(each -> each.client == client)
        .map(each -> each.host)
        .collect(Collectors.toSet());
  }

  @Override
  public void close() {
    closed = true;
    tickers.forEach(Ticker::close);
    callers.forEach(Caller::hangUp);
  }

  private final class Caller {
    private final Client client;
    private final int number;
    private final InetAddress source;
    private final InetAddress service;
    private @Nullable Socket connection;
    private @Nullable DatagramSocket flow;
    private volatile String host = "";
    private double began;

    Caller(Client client, int number) {
      this.client = client;
      this.number = number;
      List<String> ips = client == Client.STICKY_CLIENT ? STICKY_IPS : Service.WEB.ips();
      source = InetAddress.ofLiteral(address(number));
      service = InetAddress.ofLiteral(ips.get(number % 2));
    }

    void call(long turn) {
      if (closed) {
        return;
      }
      began = clock.now();
      if (client == Client.UDP_FLOW) {
        sendDatagram();
      } else if (connection == null) {
        connect();
      } else {
        try {
          TcpServer.exchange(connection);
          if (client == Client.REUSED_PORT && turn % EXCHANGES_PER_REUSE == 0) {
            hangUp();
          }
        } catch (IOException e) {
          lose(Harm.BROKEN, host, String.valueOf(e.getMessage()));
          hangUp();
        }
      }
    }

    private void connect() {
      Socket socket = new Socket();
      connection = socket;
      try {
        socket.setReuseAddress(true);
        // A reset frees the port at once.
        socket.setSoLinger(true, 0);
        socket.setSoTimeout(SILENCE_MILLIS);
        socket.bind(new InetSocketAddress(source, client == Client.REUSED_PORT ? REUSED_PORT : 0));
        socket.connect(new InetSocketAddress(service, Service.WEB.port()), CONNECT_MILLIS);
        servedBy(TcpServer.exchange(socket).getFirst());
        if (client == Client.STICKY_CLIENT) {
          hangUp();
        }
      } catch (BindException _) {
        // A program that the lab is starting briefly holds a copy of the port's last socket.
        hangUp();
      } catch (IOException e) {
        lose(Harm.UNSERVED, "", String.valueOf(e.getMessage()));
        hangUp();
        Patience.pause(200);
      }
    }

    private void sendDatagram() {
      for (int tries = 1; tries <= DATAGRAM_TRIES; tries++) {
        try {
          if (flow == null) {
            flow = new DatagramSocket(0, source);
            flow.setSoTimeout(DATAGRAM_MILLIS);
          }
          flow.send(new DatagramPacket(new byte[1], 1, service, EchoServer.PORT));
          DatagramPacket reply = new DatagramPacket(new byte[64], 64);
          flow.receive(reply);
          servedBy(new String(reply.getData(), 1, reply.getLength() - 1, StandardCharsets.UTF_8));
          return;
        } catch (IOException e) {
          if (tries == DATAGRAM_TRIES) {
            lose(Harm.UNSERVED, host, String.valueOf(e.getMessage()));
          }
        }
      }
    }

    private void servedBy(String next) {
      boolean stays = client == Client.UDP_FLOW || client == Client.STICKY_CLIENT;
      if (stays && !host.isEmpty() && !host.equals(next)) {
        lose(Harm.MOVED, host, next);
      }
      host = next;
    }

    private void lose(Harm harm, String where, String detail) {
      losses.add(new Loss(client, number, harm, where, detail, began, clock.now()));
    }

    void hangUp() {
      try (var _ = connection;
          var _ = flow) {
        connection = null;
      } catch (IOException _) {
        // The next call opens another socket.
      }
    }
  }
}
