package dev.starling.settings.config.health;

import static dev.starling.settings.config.health.HealthSettings.CA_FILE;
import static dev.starling.settings.config.health.HealthSettings.CERT_FILE;
import static dev.starling.settings.config.health.HealthSettings.DNS;
import static dev.starling.settings.config.health.HealthSettings.EXEC;
import static dev.starling.settings.config.health.HealthSettings.HOST;
import static dev.starling.settings.config.health.HealthSettings.HTTP;
import static dev.starling.settings.config.health.HealthSettings.KEY_FILE;
import static dev.starling.settings.config.health.HealthSettings.SERVER;
import static dev.starling.settings.config.health.HealthSettings.STATUS;
import static dev.starling.settings.config.health.HealthSettings.TCP;
import static dev.starling.settings.config.health.HealthSettings.TYPE;
import static dev.starling.settings.config.health.HealthSettings.USER;
import static dev.starling.settings.config.health.HealthSettings.VERIFY;

import dev.starling.election.ServiceIp;
import dev.starling.settings.config.Section;
import dev.starling.settings.config.Setting;
import dev.starling.settings.config.Value;
import dev.starling.settings.config.health.CheckProbe.Endpoint;
import dev.starling.settings.config.health.CheckProbe.StatusRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads what one check tests: its kind, with the options of that kind. */
final class CheckProbeReader {
  private static final String HOST_FORM = "\\[[\\p{XDigit}:.]+]|[\\w.-]+";
  private static final Pattern HOST_PORT = Pattern.compile("(" + HOST_FORM + ")?(?::(\\d+))?");
  private static final Pattern HOST_HEADER = Pattern.compile("(" + HOST_FORM + ")(:\\d{1,5})?");
  private static final Pattern URL = Pattern.compile("(?i)(https?)://([^/?#]+)([^#]*)(#.*)?");
  private static final Pattern CODES =
      Pattern.compile("(?i)([1-5]\\d\\d)(?: ?- ?([1-5]\\d\\d))?|([1-5])xx");
  private static final Pattern DNS_NAME = Pattern.compile("[\\w-]{1,63}(\\.[\\w-]{1,63})*+");
  private static final int DNS_NAME_MAX = 253;
  private static final String NAME_FORM = "a name such as www.example.com";
  private static final String SERVER_FORMS =
      "a port, a host, or host:port such as 127.0.0.1:53 or \"[::1]:53\"";
  private static final String TCP_FORMS =
      "a port, or host:port such as 127.0.0.1:80 or \"[::1]:80\"";
  private static final String URL_FORM = "a URL such as http://localhost:8080/healthz";

  private final Section fields;

  CheckProbeReader(Section fields) {
    this.fields = fields;
  }

  /** Returns null after a fault, and if the check has no kind. */
  @Nullable CheckProbe read() {
    List<Setting> kinds = Stream.of(TCP, HTTP, DNS, EXEC).filter(fields::has).toList();
    if (kinds.size() > 1) {
      String problem = "stands beside " + kinds.getFirst().name();
      fields.refuse(kinds.get(1), problem, "make it a check of its own");
    }
    if (kinds.size() != 1) {
      return null;
    }
    if (!fields.has(HTTP)) {
      fields.refuseWithout("http", STATUS, HOST, VERIFY, CA_FILE, CERT_FILE, KEY_FILE);
    }
    if (!fields.has(DNS)) {
      fields.refuseWithout("dns", SERVER, TYPE);
    }
    if (!fields.has(EXEC)) {
      fields.refuseWithout("exec", USER);
      return fields.has(TCP) ? tcp() : fields.has(DNS) ? dns() : http();
    }

    Program program = CommandReader.program(fields, EXEC, CommandReader.user(fields.get(USER)));
    return program == null ? null : new CheckProbe.Exec(program);
  }

  private @Nullable CheckProbe tcp() {
    String given = fields.get(TCP).text(TCP_FORMS);
    if (given == null) {
      return null;
    }
    String text = given.strip();
    Endpoint endpoint = endpoint(TCP, text.matches("\\d+") ? ":" + text : text, "", TCP_FORMS);
    return endpoint == null ? null : new CheckProbe.Tcp(endpoint);
  }

  private @Nullable CheckProbe http() {
    String text = fields.get(HTTP).text(URL_FORM);
    if (text == null) {
      return null;
    }
    Matcher url = URL.matcher(text.strip());
    if (!url.matches()) {
      fields.refuse(HTTP, "is not an http or https URL", "give " + URL_FORM);
      return null;
    }
    if (url.group(2).contains("@")) {
      // The usual fault would print the password.
      String remedy = "use a path that needs none, or let status accept 401";
      fields.fault(HTTP, "has a user or a password", remedy);
      return null;
    }
    String target = url.group(3).startsWith("/") ? url.group(3) : "/" + url.group(3);
    if (!target.matches("[!-~]+")) {
      fields.refuse(HTTP, "has a space or a character outside ASCII", "percent-encode it");
      return null;
    }
    boolean secure = url.group(1).equalsIgnoreCase("https");
    if (!secure) {
      fields.refuseWithout("an https URL", VERIFY, CA_FILE, CERT_FILE, KEY_FILE);
    }
    Endpoint endpoint = endpoint(HTTP, url.group(2), secure ? "443" : "80", URL_FORM);
    String host = hostHeader();
    List<StatusRange> expected = expected();
    CheckProbe.Tls tls = secure ? tls() : null;
    return endpoint == null ? null : new CheckProbe.Http(endpoint, target, host, expected, tls);
  }

  private @Nullable CheckProbe dns() {
    String name = dnsName();
    Endpoint server = dnsServer();
    String given = fields.get(TYPE).text("a record type");
    String type = given == null ? "A" : given.toUpperCase(Locale.ROOT);
    if (!CheckProbe.Dns.TYPES.contains(type)) {
      String remedy = "give one of " + String.join(", ", CheckProbe.Dns.TYPES);
      fields.refuse(TYPE, "is not a supported record type", remedy);
      return null;
    }
    return name == null || server == null ? null : new CheckProbe.Dns(server, name, type);
  }

  private @Nullable String dnsName() {
    String given = fields.get(DNS).text(NAME_FORM);
    if (given == null || given.equals(".")) {
      return given;
    }
    String name = given.replaceFirst("\\.\\z", "");
    if (name.matches("[\\d.]+|.*:.*")) {
      String remedy = "give " + NAME_FORM + ", and the server's address or port as server";
      fields.refuse(DNS, "is an address or a port", remedy);
      return null;
    }
    if (name.length() > DNS_NAME_MAX || !DNS_NAME.matcher(name).matches()) {
      String remedy = "give " + NAME_FORM + ", in ASCII and with labels of 1 to 63 characters";
      fields.refuse(DNS, "is not a DNS name", remedy);
      return null;
    }
    return name.toLowerCase(Locale.ROOT);
  }

  private @Nullable Endpoint dnsServer() {
    String given = fields.get(SERVER).text(SERVER_FORMS);
    if (given == null) {
      return new Endpoint("127.0.0.1", 53);
    }
    String text = given.strip();
    if (text.matches("\\d+")) {
      text = ":" + text;
    } else if (text.contains(":") && ServiceIp.parse(text) != null) {
      text = "[" + text + "]";
    }
    return endpoint(SERVER, text, "53", SERVER_FORMS);
  }

  private @Nullable Endpoint endpoint(Setting setting, String text, String usualPort, String form) {
    Matcher parts = HOST_PORT.matcher(text);
    String port = parts.matches() ? Objects.requireNonNullElse(parts.group(2), usualPort) : "";
    if (port.isEmpty()) {
      fields.refuse(setting, "names no host and port", "give " + form);
      return null;
    }
    if (!port.matches("[1-9]\\d{0,4}") || Integer.parseInt(port) > 65_535) {
      fields.refuse(setting, "has no valid port", "give 1 to 65535, without a leading zero");
      return null;
    }
    String host = host(setting, Objects.requireNonNullElse(parts.group(1), Endpoint.LOOPBACK));
    return host == null ? null : new Endpoint(host, Integer.parseInt(port));
  }

  /** Takes no DNS name: a look-up has no deadline, and its failure would hit all nodes at once. */
  private @Nullable String host(Setting setting, String text) {
    String word = text.toLowerCase(Locale.ROOT);
    if (word.equals(Endpoint.LOOPBACK) || word.equals(Endpoint.BIND)) {
      return word;
    }
    ServiceIp ip = ServiceIp.parse(word.replaceAll("[\\[\\]]", ""));
    if (ip == null) {
      String remedy =
          "give an IP address, localhost, or bind for this node's address"
              + (setting.equals(HTTP) ? ", and the server's name as host" : "");
      fields.refuse(setting, "has no IP address, and a check resolves no names", remedy);
      return null;
    }
    return ip.address().isAnyLocalAddress() ? Endpoint.LOOPBACK : ip.text();
  }

  private @Nullable String hostHeader() {
    String host = fields.get(HOST).text("a host name");
    if (host != null && !HOST_HEADER.matcher(host).matches()) {
      fields.refuse(HOST, "is not a host name", "give one such as www.example.com");
      return null;
    }
    return host;
  }

  private List<StatusRange> expected() {
    List<StatusRange> ranges = new ArrayList<>();
    String wanted = "a code such as 200, or a range such as 200-299";
    for (Value item : fields.get(STATUS).unnumberedItems()) {
      String text = item.word(wanted);
      StatusRange range = text == null ? null : range(text);
      if (range != null) {
        ranges.add(range);
      } else if (text != null) {
        item.refuse("is not an HTTP status", "give " + wanted);
      }
    }
    return ranges.isEmpty() ? List.of(new StatusRange(200, 399)) : List.copyOf(ranges);
  }

  private static @Nullable StatusRange range(String text) {
    Matcher codes = CODES.matcher(text);
    if (!codes.matches()) {
      return null;
    }
    if (codes.group(3) != null) {
      int first = 100 * Integer.parseInt(codes.group(3));
      return new StatusRange(first, first + 99);
    }
    int first = Integer.parseInt(codes.group(1));
    int last = codes.group(2) == null ? first : Integer.parseInt(codes.group(2));
    return first <= last ? new StatusRange(first, last) : null;
  }

  private CheckProbe.Tls tls() {
    String wanted = "the path of a PEM file";
    String ca = fields.get(CA_FILE).text(wanted);
    String certificate = fields.get(CERT_FILE).text(wanted);
    String key = fields.get(KEY_FILE).text(wanted);
    if (key != null && !fields.has(CERT_FILE)) {
      fields.refuse(KEY_FILE, "has no certificate", "give certFile too");
    }
    boolean verify = Objects.requireNonNullElse(fields.get(VERIFY).flag(), ca != null);
    return new CheckProbe.Tls(
        verify, verify ? ca : null, certificate, key == null ? certificate : key);
  }
}
