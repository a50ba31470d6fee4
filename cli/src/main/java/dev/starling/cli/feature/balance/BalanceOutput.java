package dev.starling.cli.feature.balance;

import dev.starling.cli.status.FeatureOutput;
import dev.starling.cli.status.StatusFilter;
import dev.starling.cli.status.Table;
import dev.starling.status.balance.BalanceFields;
import dev.starling.status.balance.BalancedIp;
import dev.starling.status.cluster.Forecast;
import dev.starling.status.node.NodeStatus;
import java.io.PrintWriter;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Shows the shares of the balanced IPs in {@code starling status} and {@code simulate}. */
final class BalanceOutput implements FeatureOutput {
  private static final Term SHARES =
      new Term("SHARES", "of new flows, as this node sees them; 'starling why' has the owner's");
  private static final Term SERVING =
      new Term("serving", "another node owns the IP, and this node has a share of its flows");

  @Override
  public void print(NodeStatus status, Sheet sheet) {
    List<BalancedIp> ips = BalanceFields.in(status);
    var tables = new BalanceTables(ips, sheet.listsAll());
    sheet.section(tables.shares());
    tables.reasons(sheet::line);
    if (!ips.isEmpty()) {
      sheet.explain(SHARES);
    }
  }

  @Override
  public Map<String, Term> served(NodeStatus status) {
    Map<String, Term> served = new HashMap<>();
    for (BalancedIp ip : BalanceFields.in(status)) {
      if (ip.isServedBy(status.node())) {
        served.put(ip.ip(), SERVING);
      }
    }
    return served;
  }

  @Override
  public void filter(NodeStatus status, StatusFilter filter, Rows rows) {
    rows.keep(
        "balance",
        BalanceFields.in(status),
        it -> concerns(it, filter.node()) && filter.selects(it.services(), it.isReduced()));
  }

  private static boolean concerns(BalancedIp ip, String node) {
    return node.isEmpty()
        || ip.isServedBy(node)
        || ip.leftOut().stream().anyMatch(it -> it.node().equals(node));
  }

  @Override
  public List<String> services(NodeStatus status) {
    return BalanceFields.in(status).stream().map(BalancedIp::services).toList();
  }

  @Override
  public Map<String, String> watched(NodeStatus status) {
    Map<String, String> facts = new LinkedHashMap<>();
    for (BalancedIp ip : BalanceFields.in(status)) {
      ip.groups().forEach(it -> facts.put("shares " + ip.ip() + " " + it.service(), it.text()));
      ip.leftOut().forEach(it -> facts.put("left out " + ip.ip() + " " + it.node(), it.code()));
      if (ip.alone() != null) {
        facts.put("alone " + ip.ip(), ip.alone().code());
      }
    }
    return facts;
  }

  @Override
  public @Nullable String headline(Forecast forecast) {
    Integer count = BalanceFields.in(forecast).shareCount();
    return count == null
        ? null
        : "the shares of " + (count == 1 ? "1 IP" : count + " IPs") + " would change";
  }

  @Override
  public void printForecast(Forecast forecast, PrintWriter out) {
    BalanceFields.OfForecast result = BalanceFields.in(forecast);
    if (result.shares().isEmpty()) {
      return;
    }
    Table table = new Table("BALANCED IP", "SERVICE", "SHARES NOW", "SHARES THEN");
    for (BalanceFields.ShareChange ip : result.shares()) {
      for (int i = 0; i < Math.min(ip.before().size(), ip.after().size()); i++) {
        BalancedIp.Group now = ip.before().get(i);
        table.row(ip.ip(), now.service(), now.text(), ip.after().get(i).text());
      }
    }
    out.println();
    table.print(out);
    int listed = result.shares().size();
    int more = Objects.requireNonNullElse(result.shareCount(), 0) - listed;
    if (more > 0) {
      out.println("and " + more + " more" + (listed <= FORECAST_ROWS ? "; see --all" : ""));
    }
  }
}
