package dev.starling.chaos.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Needs;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code bin/lib/version}, in a repository of its own. */
@Tag("timed")
class PackageVersionTest {
  private static final String COMMIT =
      "GIT_COMMITTER_DATE=\"$1 +0000\" git commit -q --allow-empty -am change";

  private Shell shell;

  @BeforeEach
  void createRepository(@TempDir Path folder) {
    shell = Shell.repository(folder);
  }

  @Test
  void risesWithEachCommitAndFollowsTags() {
    List<String> versions = new ArrayList<>(List.of(version()));
    // The same second three times, then a clock that went back.
    for (int time : List.of(1_900_000_000, 1_900_000_000, 1_900_000_000, 1_800_000_000)) {
      versions.add(commit(time));
    }
    assertThat(versions.getLast()).matches("1\\.2\\.0~git20300317174640\\.5\\.g[0-9a-f]{7}");
    versions.add(tag("v1.2.0-rc1", "1.2.0~rc1"));
    versions.add(commit(1_900_000_001));
    versions.add(tag("v1.2.0", "1.2.0"));
    versions.add(commit(1_900_000_002));
    assertThat(versions.getLast()).startsWith("1.2.0+git");
    shell.run("git tag various; sed -i s/1.2.0/1.10.0/ pom.xml");
    versions.add(version());
    assertThat(versions.getLast()).startsWith("1.10.0~git").endsWith("+dirty");
    versions.add(commit(1_900_000_003));
    versions.add(tag("v1.10.0", "1.10.0"));
    for (int i = 1; i < versions.size(); i++) {
      assertRises(versions.get(i - 1), versions.get(i));
    }
  }

  @Test
  void aNotedPassOfALongTestIsNoChange() {
    shell.run("mkdir .ci; touch .ci/long-passes.txt; git add .ci");
    String clean = commit(1_900_000_000);

    shell.run("echo a pass >.ci/long-passes.txt");

    assertThat(version()).isEqualTo(clean).doesNotContain("dirty");
  }

  @Test
  void aShallowCloneAndASourceArchiveSortAfterEarlierCommits() {
    String earlier = commit(1_900_000_000);
    commit(1_900_000_001);
    shell.run(
        "git clone -q --depth 1 file://$PWD shallow; git archive --prefix=plain/ HEAD | tar x");
    for (String copy : List.of("shallow", "plain")) {
      String version = shell.run(copy + "/bin/lib/version");
      assertThat(version).startsWith("1.2.0~git20300317174641.");
      assertRises(earlier, version);
    }
  }

  @Test
  void sourcesWithoutHistorySortBeforeEveryCommit() {
    String known = version();
    shell.run("rm -rf .git");
    assertThat(version()).isEqualTo("1.2.0~dev");
    shell.run("git init -q");
    assertThat(version()).isEqualTo("1.2.0~dev");
    assertRises(version(), known);
  }

  private void assertRises(String earlier, String later) {
    shell.run("dpkg --compare-versions $1 lt $2 || ! echo $*", earlier, later);
    Needs.need(shell.attempt("type rpm").code() == 0, "rpm is missing; run bin/setup");
    assertThat(shell.run("rpm --eval \"%{lua:print(rpm.vercmp('$1', '$2'))}\"", earlier, later))
        .as("rpm's order of %s and %s", earlier, later)
        .isEqualTo("-1");
  }

  private String commit(int time) {
    shell.run(COMMIT, time);
    return version();
  }

  private String tag(String tag, String expected) {
    shell.run("git tag $1", tag);
    assertThat(version()).isEqualTo(expected);
    return expected;
  }

  private String version() {
    return shell.run("bin/lib/version");
  }
}
