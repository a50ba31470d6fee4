package dev.starling.core.connections.reset;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import dev.starling.membership.MemberId;
import java.util.ArrayList;
import java.util.List;

class ListMessageFuzzTest {
  private static final MemberId PEER = new MemberId(1, 1);

  @FuzzTest
  void anAcceptedMessageIsWrittenBackAndARefusedOneIsIgnored(byte[] bytes) {
    List<byte[]> replies = new ArrayList<>();
    var receiver = new Replication((_, _, _) -> true, (_, reply) -> replies.add(reply), 0, 0);
    receiver.viewInstalled(List.of(PEER), 0);
    receiver.receive(PEER, bytes, 0);
    ListMessage read = ListMessage.parse(bytes);
    if (read == null) {
      assertThat(replies).isEmpty();
    } else {
      assertThat(read.encode()).isEqualTo(bytes);
    }
    assertThat(receiver.replicated()).isLessThanOrEqualTo(read == null ? 0 : bytes.length / 8);
  }
}
