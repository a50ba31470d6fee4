package dev.starling.chaos.bgp.bench;

import dev.starling.chaos.bgp.BgpLab;
import dev.starling.chaos.bgp.Detection;
import dev.starling.chaos.bgp.Speakers;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** MetalLB's speaker with its native BGP. */
final class MetalLbContender implements Contender {
  private @Nullable MetalLbSpeakers speakers;

  @Override
  public String name() {
    return "MetalLB, native BGP";
  }

  @Override
  public Optional<String> lacks(Row row) {
    return switch (row) {
      case BFD -> Optional.of("only in its FRR modes");
      case FAST -> Optional.of("no such feature");
      default -> Optional.empty();
    };
  }

  @Override
  public Speakers start(BgpLab lab, Detection detection) {
    MetalLbSpeakers started = new MetalLbSpeakers(lab);
    lab.nodes().forEach(started::start);
    speakers = started;
    return started;
  }

  @Override
  public boolean startWithoutBgp(BgpLab lab) {
    return false;
  }

  @Override
  public long announce(List<String> ips) {
    return Objects.requireNonNull(speakers).announce(ips);
  }

  @Override
  public void withdraw() {
    Objects.requireNonNull(speakers).withdraw();
  }
}
