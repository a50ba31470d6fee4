package dev.starling.speaker.apps.health;

import dev.starling.core.health.CheckResult;
import dev.starling.settings.config.health.CheckProbe;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.minidns.dnsmessage.DnsMessage;
import org.minidns.dnsmessage.Question;
import org.minidns.record.Record.TYPE;

/** One DNS query, and the verdict on its reply. */
final class DnsQuery {
  private static final int ID_BYTES = 2;
  private static final int REPLY_FLAG = 0x80;

  private final Question question;
  private final byte[] bytes;

  DnsQuery(CheckProbe.Dns probe, int id) {
    question = new Question(probe.name(), TYPE.valueOf(probe.type()));
    bytes = question.asMessageBuilder().setId(id).setRecursionDesired(true).build().toArray();
  }

  byte[] bytes() {
    return bytes.clone();
  }

  /** Returns null if the datagram is no reply to this query. */
  @Nullable CheckResult judge(byte[] datagram) {
    if (datagram.length <= ID_BYTES
        || !Arrays.equals(datagram, 0, ID_BYTES, bytes, 0, ID_BYTES)
        || (datagram[ID_BYTES] & REPLY_FLAG) == 0) {
      return null;
    }
    try {
      String error = error(new DnsMessage(datagram));
      return error == null ? CheckResult.PASSED : CheckResult.failed(error);
    } catch (IOException | RuntimeException | AssertionError _) {
      // MiniDNS reports most malformed input by unchecked exceptions, and some by assertions.
      return CheckResult.failed("the reply is not a valid DNS message");
    }
  }

  /** The code comes first, because a server may omit the question from an error reply. */
  private @Nullable String error(DnsMessage reply) {
    return switch (reply.responseCode) {
      case NO_ERROR -> missingAnswer(reply);
      case SERVER_FAIL -> "SERVFAIL: the server could not resolve the name";
      case NX_DOMAIN -> "NXDOMAIN: the name does not exist";
      case REFUSED -> "REFUSED: the server does not serve this client or this name";
      case FORMAT_ERR -> "FORMERR: the server did not understand the query";
      case NO_IMP -> "NOTIMP: the server does not support the query";
      default -> "DNS error code " + reply.responseCode.getValue();
    };
  }

  private @Nullable String missingAnswer(DnsMessage reply) {
    List<Question> asked = reply.questions;
    if (asked.size() != 1
        || !asked.getFirst().name.equals(question.name)
        || asked.getFirst().type != question.type) {
      return "the reply is for another question";
    }
    // A truncated reply shows that the server has more records than a datagram holds.
    boolean answered =
        reply.truncated || reply.answerSection.stream().anyMatch(r -> r.type == question.type);
    return answered ? null : "no answer: the reply has no " + question.type + " record";
  }
}
