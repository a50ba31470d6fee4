package dev.starling.speaker.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.Console;
import dev.starling.cli.Starling;
import dev.starling.cli.client.SpeakerClient;
import dev.starling.cli.drain.DrainProcedure;
import dev.starling.cli.drain.DrainRequest;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.ToIntFunction;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Replays transcripts: a line with {@code >} is a request, and the lines below it are its output,
 * byte for byte but for the clock. The current output is written to {@code target/compat}.
 */
@Tag("timed")
class ClusterOutputTest {
  private static final String CLOCKS =
      "\"(time|sequence|(?:time|age|ago|uptime|clockOffset)Millis)\":[^,}]+";

  @ParameterizedTest
  @ValueSource(strings = {"hosts", "kubernetes"})
  void routesMessagesAndCommandsKeepTheirOutput(String kind) throws IOException {
    String file = "cluster-" + kind + ".txt";
    String golden = Baseline.text(file);
    StringBuilder current = new StringBuilder();
    try (var cluster = new TroubledCluster(kind.equals("kubernetes"))) {
      for (String line : golden.lines().filter(it -> it.startsWith("> ")).toList()) {
        Awaitility.await()
            .pollDelay(Duration.ZERO)
            .atMost(Duration.ofMinutes(1))
            .until(cluster::isComplete);
        String[] words = line.split(" ", 3);
        String output = answer(cluster, words[1], words[2]).replaceAll(CLOCKS, "\"$1\":_");
        current.append(line).append('\n').append(output).append('\n');
      }
    }
    Files.writeString(Files.createDirectories(Path.of("target", "compat")).resolve(file), current);
    assertThat(current.toString()).isEqualTo(golden);
  }

  private static String answer(TroubledCluster cluster, String verb, String rest)
      throws IOException {
    String address = cluster.pages.address();
    return switch (verb) {
      case "GET" -> {
        LoopbackPages.Page page = LoopbackPages.request(verb, address, rest);
        yield page.code() + " " + page.body();
      }
      case "message" -> cluster.sent.getOrDefault(Integer.valueOf(rest), "");
      case "ask" -> cluster.why.answerPeer(rest);
      case "drain" -> {
        var request =
            new DrainRequest(
                "n2",
                "starling drain",
                true,
                false,
                Duration.ZERO,
                rest.equals("json"),
                null,
                /* strict= */ false);
        var procedure = new DrainProcedure(new SpeakerClient(List.of(address), _ -> {}), request);
        yield printed(console -> procedure.run(() -> {}, console));
      }
      default ->
          printed(
              console ->
                  new Starling(_ -> 0, _ -> null, "1")
                      .run(console, (rest + " -a " + address).split(" ", -1)));
    };
  }

  private static String printed(ToIntFunction<Console> command) {
    StringWriter text = new StringWriter();
    int code = command.applyAsInt(new Console(new PrintWriter(text), new PrintWriter(text)));
    return text + "exit " + code;
  }
}
