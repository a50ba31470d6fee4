package dev.starling.kube.plan.bgp;

import dev.starling.core.step.time.Durations;
import dev.starling.election.ServiceIp;
import dev.starling.frr.model.RemoteAs;
import dev.starling.frr.model.Router;
import java.time.Duration;
import java.util.regex.Pattern;

/**
 * Parses the numbers, durations and addresses in BGP objects, Node labels and annotations. The API
 * server checks few of these texts, and FRR would refuse a bad value only when it is applied, far
 * from its source.
 *
 * <p>Each method throws {@code IllegalArgumentException} with a sentence for the operator, to which
 * the caller adds the field's name.
 */
final class Literals {
  static final long UNSIGNED_32_MAX = 0xffff_ffffL;
  static final int UNSIGNED_16_MAX = 0xffff;

  private static final int QUOTED_MAX = 64;
  private static final Pattern NUMBER = Pattern.compile("[0-9]{1,10}");

  private Literals() {}

  /** Reads a duration such as {@code 1m30s}. Like MetalLB it drops a second's fraction. */
  static int seconds(String text) {
    if (text.equals("0")) {
      return 0;
    }
    Duration duration = Durations.parse(text);
    if (duration == null) {
      throw new IllegalArgumentException(quoted(text) + " is not a duration such as 9s or 1m30s");
    }
    if (duration.compareTo(Duration.ofSeconds(UNSIGNED_16_MAX)) > 0) {
      throw new IllegalArgumentException(text + " is longer than " + UNSIGNED_16_MAX + "s");
    }
    if (duration.isPositive() && duration.toSeconds() == 0) {
      throw new IllegalArgumentException(text + " is shorter than 1s");
    }
    return (int) duration.toSeconds();
  }

  static boolean isNumber(String text) {
    return NUMBER.matcher(text).matches();
  }

  /** Reads a number from 1 to {@code max}. */
  static long positive(String text, long max) {
    long number = isNumber(text) ? Long.parseLong(text) : 0;
    if (number < 1 || number > max) {
      throw new IllegalArgumentException(quoted(text) + " is not a number from 1 to " + max);
    }
    return number;
  }

  static ServiceIp ip(String text) {
    ServiceIp ip = ServiceIp.parse(text);
    if (ip == null) {
      throw new IllegalArgumentException(quoted(text) + " is not an IP address");
    }
    return ip;
  }

  static ServiceIp routerId(String text) {
    ServiceIp id = ip(text);
    Router.checkId(id);
    return id;
  }

  /** Reads {@code internal}, {@code external} or a number. */
  static RemoteAs remoteAs(String text) {
    return switch (text) {
      case "internal" -> RemoteAs.Dynamic.INTERNAL;
      case "external" -> RemoteAs.Dynamic.EXTERNAL;
      default -> new RemoteAs.Fixed(positive(text, UNSIGNED_32_MAX));
    };
  }

  static String quoted(String text) {
    return '"' + (text.length() > QUOTED_MAX ? text.substring(0, QUOTED_MAX) + "..." : text) + '"';
  }
}
