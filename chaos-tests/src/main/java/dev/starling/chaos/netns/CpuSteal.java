package dev.starling.chaos.netns;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * The CPU time that a hypervisor has withheld from this machine. No priority inside the machine
 * wins it back.
 *
 * @param stolenTicks since the boot, of all cores
 * @param ticks of all kinds
 */
public record CpuSteal(long stolenTicks, long ticks) {
  private static final int STEAL_COLUMN = 7;
  private static final int HEAVY_PERCENT = 10;

  /** Reads the kernel's counters. */
  public static CpuSteal read() {
    try {
      return parse(Files.readAllLines(Path.of("/proc/stat")).getFirst());
    } catch (IOException e) {
      throw new LabException("cannot read /proc/stat", e);
    }
  }

  static CpuSteal parse(String line) {
    // The later columns, for guests, are already part of the first two.
    long[] columns =
        Arrays.stream(line.split(" +", -1))
            .skip(1)
            .limit(STEAL_COLUMN + 1)
            .mapToLong(Long::parseLong)
            .toArray();
    return new CpuSteal(columns[STEAL_COLUMN], Arrays.stream(columns).sum());
  }

  /** Whether a tenth or more of the time since {@code before} was stolen. */
  public boolean isHeavySince(CpuSteal before) {
    long stolen = stolenTicks - before.stolenTicks;
    return stolen > 0 && 100 * stolen >= HEAVY_PERCENT * (ticks - before.ticks);
  }
}
