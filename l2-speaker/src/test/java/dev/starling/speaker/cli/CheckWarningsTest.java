package dev.starling.speaker.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.speaker.loop.Configs;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CheckWarningsTest {
  @ParameterizedTest
  @CsvSource({"2,4,1", "3,4,0", "3,1,1"})
  void aHostProbeThatCannotWorkIsAWarning(int nodes, int observers, int warnings) {
    String peers =
        IntStream.rangeClosed(1, nodes)
            .mapToObj(i -> "{name: n" + i + ", address: 192.0.2." + i + "}")
            .collect(Collectors.joining(", "));
    String yaml =
        """
        node: n1
        keyFile: key
        peers: [%s]
        detection: {hostProbe: true, observers: %s}
        services: [{name: web, ips: [192.0.2.100]}]
        """
            .formatted(peers, observers);

    assertThat(CheckWarnings.about(Path.of("starling.yaml"), Configs.extended(yaml)))
        .hasSize(warnings);
  }
}
