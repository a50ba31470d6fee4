package dev.starling.chaos.links;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Patience;
import dev.starling.election.ServiceIp;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Pattern;

/** A run of the program ping, which ends by itself within three minutes. */
public final class Ping implements AutoCloseable {
  private static final Pattern REPLY = Pattern.compile("bytes from (\\S+): icmp_seq=(\\d+)");

  private final String ip;
  private final Process process;
  private final Queue<String> output = new ConcurrentLinkedQueue<>();
  private final Thread reader;

  public Ping(Namespace from, String ip, String options) {
    this.ip = ip;
    String line = "timeout 180 ping -n -W0.3 " + options + " " + ip;
    try {
      process =
          new ProcessBuilder(from.command(List.of(line.split(" "))))
              .redirectErrorStream(true)
              .start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    reader =
        Thread.ofPlatform()
            .daemon()
            .start(() -> process.inputReader().lines().forEach(output::add));
  }

  /** Sends three requests, and returns the number of replies. */
  public static int thrice(Namespace from, String ip) {
    return new Ping(from, ip, "-c3 -i0.01").finish();
  }

  /** Waits for the end, and returns the number of replies. */
  public int finish() {
    Patience.await("ping ends", Duration.ofMinutes(1), () -> !reader.isAlive(), output::toString);
    return replies().size();
  }

  /** Returns the sequence numbers that the IP has answered. */
  public List<Integer> replies() {
    return REPLY
        .matcher(output.toString())
        .results()
        .filter(it -> ServiceIp.of(it.group(1)).equals(ServiceIp.of(ip)))
        .map(it -> Integer.valueOf(it.group(2)))
        .toList();
  }

  public void awaitMoreReplies() {
    int before = replies().size();
    Patience.await(
        ip + " answers",
        Duration.ofSeconds(20),
        () -> replies().size() > before + 5,
        output::toString);
  }

  public void assertNoGap() {
    awaitMoreReplies();
    List<Integer> all = replies();
    assertThat(all).doesNotHaveDuplicates().hasSize(Collections.max(all));
  }

  /** Returns how many ICMP redirects a host has sent. */
  static int redirectsOf(Namespace host) {
    return Command.run(
            host.command(List.of("nstat", "-asz", "IcmpOutRedirects", "Icmp6OutRedirects")))
        .lines()
        .skip(1)
        .mapToInt(it -> Integer.parseInt(it.split(" +", -1)[1]))
        .sum();
  }

  @Override
  public void close() {
    process.toHandle().destroy();
  }
}
