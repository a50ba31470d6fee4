package dev.starling.membership.diagnose;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.membership.Peer;
import dev.starling.membership.PeerProblem;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PodRemediesTest {
  @Test
  void noRemedyNamesWhatOnlyHostsHave() throws ReflectiveOperationException {
    InetAddress ip = InetAddress.ofLiteral("192.0.2.1");
    var peer = new Peer("n1", new InetSocketAddress(ip, 7946));
    Map<Class<?>, Object> values =
        Map.of(
            Peer.class,
            peer,
            String.class,
            "n2",
            int.class,
            99,
            List.class,
            List.of(peer),
            InetAddress.class,
            ip);
    List<String> remedies = new ArrayList<>();
    // Reflection covers future diagnoses too.
    for (var method : Messages.class.getDeclaredMethods()) {
      if (method.getReturnType() == PeerProblem.class && method.accessFlags().isEmpty()) {
        Object[] arguments = Stream.of(method.getParameterTypes()).map(values::get).toArray();
        var problem = (PeerProblem) method.invoke(new Messages(peer, "shop"), arguments);
        remedies.add(PodRemedies.apply(problem, 7946).remedy());
      }
    }
    assertThat(remedies)
        .isNotEmpty()
        .noneMatch(it -> it.matches(".*(`peers`|`node:|file|systemctl|Start its speaker).*"));
  }
}
