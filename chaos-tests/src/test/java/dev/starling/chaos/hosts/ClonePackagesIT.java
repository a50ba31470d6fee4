package dev.starling.chaos.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Needs;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code bin/package} in a fresh, shallow clone of the last commit, with a space in its path. */
@Tag("long")
@Tag("packages")
class ClonePackagesIT {
  @Test
  void aFreshCloneBuildsPackagesThatNameItsCommit(@TempDir Path folder) {
    Path home = Needs.home();
    Needs.need(Files.exists(home.resolve(".git")), "these sources are not a git clone");
    // Git reads safe.directory only from a file, and root may run in another user's clone.
    Shell.in(folder)
        .run(
            """
            git config --file gitconfig safe.directory '*'
            GIT_CONFIG_GLOBAL=$PWD/gitconfig git clone -q --depth 1 --no-tags "file://$1" 'a clone'
            # The packages do not use the build's own start-up cache.
            echo -Daot.skip=true >'a clone/.mvn/maven.config'
            'a clone/bin/package'
            """,
            home);

    Shell packages = Shell.in(folder.resolve("a clone/target/packages"));
    assertThat(packages.run("sha256sum --check SHA256SUMS")).contains(".deb: OK", ".tar.gz: OK");
    assertThat(packages.run("tar -xf ./*.tar.gz; starling-*/bin/starling --version"))
        .contains("commit " + packages.run("git rev-parse HEAD"));
  }
}
