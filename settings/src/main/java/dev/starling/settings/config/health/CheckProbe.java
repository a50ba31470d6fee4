package dev.starling.settings.config.health;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** What one run of a health check does. */
public sealed interface CheckProbe {
  /** Opens a TCP connection. */
  record Tcp(Endpoint endpoint) implements CheckProbe {}

  /**
   * Sends a GET request.
   *
   * @param target the path and the query
   * @param host the Host header; null for the endpoint
   * @param tls null for plain HTTP
   */
  record Http(
      Endpoint endpoint,
      String target,
      @Nullable String host,
      List<StatusRange> expected,
      @Nullable Tls tls)
      implements CheckProbe {}

  /**
   * Sends a DNS query over UDP.
   *
   * @param name in lower case, and without a final dot unless it is the root
   * @param type one of {@link #TYPES}
   */
  record Dns(Endpoint server, String name, String type) implements CheckProbe {
    /** The record types that a check may ask for. */
    public static final List<String> TYPES =
        List.of("A", "AAAA", "CNAME", "MX", "NS", "PTR", "SOA", "SRV", "TXT");
  }

  /** Runs a program, which passes with exit code 0. */
  record Exec(Program program) implements CheckProbe {}

  /**
   * A TCP or UDP port.
   *
   * @param host an IP address without brackets, {@link #LOOPBACK} or {@link #BIND}
   */
  record Endpoint(String host, int port) {
    /** Stands for 127.0.0.1 and ::1. */
    public static final String LOOPBACK = "localhost";

    /** Stands for the node's setting {@code bind}. */
    public static final String BIND = "bind";

    @Override
    public String toString() {
      return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }
  }

  /** HTTP status codes, both ends included. */
  record StatusRange(int first, int last) {
    /** Returns whether {@code status} is in the range. */
    public boolean contains(int status) {
      return first <= status && status <= last;
    }

    @Override
    public String toString() {
      return first == last ? Integer.toString(first) : first + "-" + last;
    }
  }

  /** The TLS settings of a check. The paths are spelled as in the settings file. */
  record Tls(
      boolean verify,
      @Nullable String caFile,
      @Nullable String certFile,
      @Nullable String keyFile) {}
}
