package dev.starling.chaos.hosts;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The pair of the PostgreSQL guide loses each of its hosts in turn, while a client commits. */
@Tag("hosts")
class PostgresFailoverIT {
  @Test
  void aStandbyThatHasReturnedIsPromotedWithTheCommitsThatItMissed() throws IOException {
    try (var lab = new GuideLab(2)) {
      lab.boot();
      var hosts = new PostgresHosts(lab, List.of("n1", "n2"));

      hosts.cutThePower("n2");
      hosts.awaitOnlyCopy();
      hosts.judge("after the death of the standby's host", 0);

      hosts.boot("n2");
      hosts.awaitFitStandbys();
      hosts.cutThePower("n1");
      hosts.awaitPromotion();
      hosts.judge("after the death of the primary's host", 1);
    }
  }
}
