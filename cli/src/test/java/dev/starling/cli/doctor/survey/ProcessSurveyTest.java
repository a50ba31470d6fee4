package dev.starling.cli.doctor.survey;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.doctor.rules.CpuCheck;
import dev.starling.cli.doctor.rules.Finding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Both versions of cgroups, whichever this machine has. */
class ProcessSurveyTest {
  @TempDir Path root;

  private ProcessSurvey probe(Map<String, String> files) throws IOException {
    for (Map.Entry<String, String> file : files.entrySet()) {
      Path path = root.resolve(file.getKey());
      Files.createDirectories(path.getParent());
      Files.writeString(path, file.getValue());
    }
    return new ProcessSurvey(root.resolve("proc"), root.resolve("cg"));
  }

  @Test
  void findsTheLimitsOfAParentInVersion2() throws IOException {
    ProcessSurvey probe =
        probe(
            Map.of(
                "proc/cgroup", "0::/system.slice/starling.service\n",
                "cg/system.slice/cgroup.procs", "",
                "cg/system.slice/cpu.max", "5000 100000\n",
                "cg/system.slice/cpu.stat", "usage_usec 9\nnr_periods 200\nnr_throttled 50\n",
                "cg/system.slice/memory.max", "1000\n",
                "cg/system.slice/memory.stat", "anon 600\nfile 300\nshmem 100\nanon_thp 0\n",
                "cg/system.slice/starling.service/cgroup.procs", "",
                "cg/system.slice/starling.service/cpu.max", "max 100000\n",
                "cg/system.slice/starling.service/cpu.pressure", "some avg10=9.00 avg60=1.50 x\n"));
    assertThat(probe.memoryHeadroom()).isEqualTo(300);
    assertThat(probe.load().pressure()).isEqualTo(1.5);
    assertThat(CpuCheck.judge(probe.load(), null, false))
        .extracting(Finding::command)
        .containsExactly("systemctl set-property system.slice CPUQuota=");
  }

  @Test
  void findsAContainersOwnCgroupAtTheRootInVersion1() throws IOException {
    ProcessSurvey probe =
        probe(
            Map.of(
                "proc/cgroup", "5:cpuset:/x\n4:memory:/pods/a\n3:cpuacct,cpu:/pods/a\n0::/\n",
                "cg/cpu/cgroup.procs", "",
                "cg/cpu/cpu.cfs_quota_us", "50000\n",
                "cg/cpu/cpu.stat", "nr_periods 9000\nnr_throttled 20\n",
                "cg/memory/cgroup.procs", "",
                "cg/memory/memory.limit_in_bytes", "1000\n",
                "cg/memory/memory.stat", "rss 1\ntotal_rss 900\ntotal_shmem 0\n"));
    assertThat(probe.memoryHeadroom()).isEqualTo(100);
    assertThat(probe.load().quotas())
        .containsExactly(new CpuCheck.Quota(root.resolve("cg/cpu/cpu.cfs_quota_us"), 9_000, 20));
  }
}
