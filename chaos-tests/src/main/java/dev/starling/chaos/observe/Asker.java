package dev.starling.chaos.observe;

import dev.starling.chaos.netns.Namespace;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.BiFunction;

/**
 * Asks everybody, every 10 ms, who has each service IP, and notes which nodes reply to the same
 * question: the proof that there is one owner at a time. It is a machine of its own, so that the
 * client learns nothing from it. Remembers the newest 65,536 questions.
 */
public final class Asker implements AutoCloseable {
  /** The time between two questions for one service IP. */
  public static final int INTERVAL_MILLIS = 10;

  private static final String FILTER = "inbound and (arp or (icmp6 and ip6[40] == 136))";

  private record Asked(long nanos, String ip, List<Question.Answer> answers) {}

  private final Asked[] asked = new Asked[QuestionFrames.NUMBERS];
  private final RawPort port;
  private final Ticker sender;
  private int next;

  /**
   * Starts to ask for {@code ips} from the machine {@code namespace}, whose card is {@code mac}.
   */
  public Asker(Namespace namespace, String mac, List<String> ips) {
    this(namespace, mac, ips, Duration.ofMillis(INTERVAL_MILLIS));
  }

  /** The same with another time between two questions for one IP. */
  public Asker(Namespace namespace, String mac, List<String> ips, Duration interval) {
    this(namespace, ips, interval, FILTER, (ip, number) -> QuestionFrames.ask(ip, mac, number));
  }

  private Asker(
      Namespace namespace,
      List<String> ips,
      Duration interval,
      String filter,
      BiFunction<String, Integer, byte[]> question) {
    port = new RawPort(namespace, filter, this::take);
    // A question that the card did not take is one without replies.
    sender =
        new Ticker(
            namespace,
            "questions",
            interval,
            _ -> ips.forEach(ip -> port.send(question.apply(ip, note(ip)))));
  }

  /**
   * Asks from the observer's address alone, and leaves the replies to a {@link Capture}. A kernel
   * that answers adds each sender to its neighbour table, and stops when that is full.
   */
  public static Asker fromOneAddress(Namespace namespace, String ip, Duration interval) {
    byte[] question = QuestionFrames.askAsObserver(ip);
    return new Asker(namespace, List.of(ip), interval, "less 1", (_, _) -> question);
  }

  /** All remembered questions asked at or after {@code nanos}, oldest first. */
  public List<Question> since(long nanos) {
    Deque<Question> found = new ArrayDeque<>();
    synchronized (asked) {
      for (int back = 1; back <= asked.length; back++) {
        Asked each = asked[Math.floorMod(next - back, asked.length)];
        if (each == null || each.nanos() - nanos < 0) {
          break;
        }
        found.addFirst(new Question(each.nanos(), each.ip(), each.answers()));
      }
    }
    return new ArrayList<>(found);
  }

  /** Stops asking. */
  @Override
  public void close() {
    sender.close();
    port.close();
  }

  private int note(String ip) {
    synchronized (asked) {
      int number = next;
      asked[number] = new Asked(System.nanoTime(), ip, new ArrayList<>(1));
      next = (next + 1) % asked.length;
      return number;
    }
  }

  private void take(byte[] frame, long nanos) {
    QuestionFrames.read(frame, nanos)
        .ifPresent(
            reply -> {
              synchronized (asked) {
                Asked question = asked[reply.number()];
                if (question != null) {
                  question.answers().add(reply.answer());
                }
              }
            });
  }
}
