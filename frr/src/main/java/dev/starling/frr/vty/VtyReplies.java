package dev.starling.frr.vty;

import dev.starling.election.ServiceIp;
import dev.starling.frr.state.FrrState.BfdState;
import dev.starling.frr.state.FrrState.SessionState;
import java.io.IOException;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;

/** Parses the replies of FRR 8.4 to 10. A missing field counts as empty or 0. */
public final class VtyReplies {
  static final int ENTRIES_MAX = 256;
  static final int TEXT_MAX = 200;

  private static final JsonFactory JSON =
      JsonFactory.builder()
          .streamReadConstraints(StreamReadConstraints.builder().maxNestingDepth(16).build())
          .build();
  private static final Pattern VERSION = Pattern.compile("FRRouting ([0-9][!-~]{0,39})");
  private static final Pattern CONFIGURED =
      Pattern.compile("^(router bgp|route-map| peer| profile) ", Pattern.MULTILINE);
  private static final Map<String, String> MESSAGES =
      Map.of(
          "open", "opens",
          "update", "updates",
          "keepalive", "keepalives",
          "notification", "notifications",
          "route_refresh", "routeRefresh");

  /** What bgpd gives as the last reset of a session that is still starting. */
  private static final Set<String> NO_ERROR =
      Set.of("Waiting for peer OPEN", "No AFI/SAFI activated for peer", "Admin. shutdown");

  /** The scalar fields of one entry, at any depth. Numbers of the same name are added. */
  private static final class Fields {
    final Map<String, String> texts = new HashMap<>();
    final Map<String, Long> numbers = new HashMap<>();

    String text(String name) {
      return texts.getOrDefault(name, "");
    }

    long number(String name) {
      return numbers.getOrDefault(name, 0L);
    }
  }

  private VtyReplies() {}

  /** Reads {@code show version}; "unknown" if it names none. */
  public static String version(String reply) {
    Matcher matcher = VERSION.matcher(reply);
    return matcher.find() ? matcher.group(1) : "unknown";
  }

  /** Whether {@code show running-config} has nothing that a speaker configures. */
  public static boolean isEmptyConfiguration(String reply) {
    return !CONFIGURED.matcher(reply).find();
  }

  /** Reads {@code show bgp neighbors json}. */
  public static Map<String, SessionState> sessions(String json) throws IOException {
    Map<String, SessionState> sessions = new TreeMap<>();
    entries(json)
        .forEach(
            (name, fields) -> {
              if (!fields.text("bgpState").isEmpty()) {
                sessions.put(canonical(name), session(fields));
              }
            });
    return Collections.unmodifiableMap(sessions);
  }

  private static SessionState session(Fields fields) {
    String state = fields.text("bgpState");
    boolean established = state.equals("Established");
    return new SessionState(
        state,
        established ? fields.number("bgpTimerUpMsec") : 0,
        established ? fields.number("bgpTimerHoldTimeMsecs") / 1_000 : 0,
        established ? fields.number("sentPrefixCounter") : 0,
        fields.number("connectionsDropped"),
        lastError(fields, established),
        messages(fields, "Sent"),
        messages(fields, "Recv"));
  }

  private static String lastError(Fields fields, boolean established) {
    String reset = fields.text("lastResetDueTo");
    String notification = fields.text("lastNotificationReason");
    if (!notification.isEmpty()) {
      return reset + ": " + notification;
    }
    boolean neverDropped = fields.number("connectionsDropped") == 0;
    return neverDropped && (established || NO_ERROR.contains(reset)) ? "" : reset;
  }

  private static Map<String, Long> messages(Fields fields, String direction) {
    Map<String, Long> counts = new TreeMap<>();
    MESSAGES.forEach((kind, name) -> counts.put(kind, fields.number(name + direction)));
    return Collections.unmodifiableMap(counts);
  }

  /**
   * Reads {@code show bfd peers json} and {@code show bfd peers counters json}. Of two sessions
   * with one address, it returns one that is not up.
   */
  public static Map<String, BfdState> bfd(String peers, String counters) throws IOException {
    Map<String, Fields> counts = new HashMap<>();
    entries(counters).values().forEach(fields -> counts.put(identity(fields), fields));
    Map<String, BfdState> sessions = new TreeMap<>();
    for (Fields fields : entries(peers).values()) {
      ServiceIp peer = ServiceIp.parse(fields.text("peer"));
      if (peer != null) {
        String link = fields.text("interface");
        sessions.merge(
            peer.address().isLinkLocalAddress() && peer.isIpv6() && !link.isEmpty()
                ? link
                : peer.text(),
            bfd(fields, counts.getOrDefault(identity(fields), new Fields())),
            (first, second) -> first.isUp() ? second : first);
      }
    }
    return Collections.unmodifiableMap(sessions);
  }

  private static BfdState bfd(Fields fields, Fields counts) {
    String state = fields.text("status");
    String diagnostic = fields.text("diagnostic");
    if (state.equals("down") && fields.text("remote-diagnostic").equals("administratively down")) {
      diagnostic = BfdState.SHUT_DOWN_BY_PEER;
    }
    return new BfdState(
        state,
        Math.min(fields.number("uptime"), Long.MAX_VALUE / 1_000) * 1_000,
        diagnostic.equals("ok") ? "" : diagnostic,
        counts.number("session-up"),
        counts.number("session-down"),
        counts.number("control-packet-output"),
        counts.number("control-packet-input"),
        fields.text("multihop").equals("true"),
        counts.number("session-down") > 0
            && counts.number("echo-packet-output") > 0
            && counts.number("echo-packet-input") == 0);
  }

  private static String identity(Fields fields) {
    return fields.text("peer") + " " + fields.text("interface") + " " + fields.text("multihop");
  }

  private static String canonical(String name) {
    ServiceIp ip = ServiceIp.parse(name);
    return ip == null ? printable(name) : ip.text();
  }

  /** Returns the objects in an object by their names, or those in an array by their positions. */
  private static Map<String, Fields> entries(String json) throws IOException {
    Map<String, Fields> entries = new LinkedHashMap<>();
    try (JsonParser parser = JSON.createParser(ObjectReadContext.empty(), json)) {
      JsonToken first = parser.nextToken();
      if (first == null || !first.isStructStart()) {
        throw new IOException("its state is not a JSON object or array");
      }
      for (JsonToken token = parser.nextToken(); !token.isStructEnd(); token = parser.nextToken()) {
        if (token.isStructStart()) {
          String name = parser.currentName();
          entries.put(name == null ? Integer.toString(entries.size()) : name, fields(parser));
        }
        if (entries.size() > ENTRIES_MAX) {
          throw new IOException("it reports more than " + ENTRIES_MAX + " sessions");
        }
      }
    } catch (JacksonException e) {
      throw new IOException("its state is not valid JSON", e);
    }
    return entries;
  }

  private static Fields fields(JsonParser parser) throws IOException {
    Fields fields = new Fields();
    for (int depth = 1; depth > 0; ) {
      JsonToken token = parser.nextToken();
      if (token.isStructStart()) {
        depth++;
      } else if (token.isStructEnd()) {
        depth--;
      } else if (token == JsonToken.VALUE_NUMBER_INT) {
        long value = Math.clamp((long) parser.getDoubleValue(), 0, Long.MAX_VALUE / 2);
        fields.numbers.merge(
            parser.currentName(), value, (a, b) -> Math.min(a + b, Long.MAX_VALUE / 2));
      } else if (token.isScalarValue()) {
        fields.texts.putIfAbsent(parser.currentName(), printable(parser.getString()));
      }
    }
    return fields;
  }

  /** A peer chooses some of these texts, and they reach logs and terminals. */
  private static String printable(String text) {
    char[] chars = text.substring(0, Math.min(text.length(), TEXT_MAX)).toCharArray();
    for (int i = 0; i < chars.length; i++) {
      chars[i] = chars[i] < ' ' || chars[i] > '~' ? '?' : chars[i];
    }
    return String.valueOf(chars);
  }
}
