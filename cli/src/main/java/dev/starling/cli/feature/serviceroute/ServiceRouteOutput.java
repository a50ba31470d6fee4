package dev.starling.cli.feature.serviceroute;

import dev.starling.cli.status.FeatureOutput;
import dev.starling.cli.status.Table;
import dev.starling.status.node.NodeStatus;
import dev.starling.status.serviceroute.ServiceRouteFields;

/** Prints the services' kernel routes in {@code starling status}. */
final class ServiceRouteOutput implements FeatureOutput {
  @Override
  public void print(NodeStatus status, Sheet sheet) {
    Table table = new Table("KERNEL ROUTE", "SERVICE", "STATE");
    ServiceRouteFields.in(status).forEach(it -> table.row(it.route(), it.service(), it.state()));
    sheet.section(table);
  }
}
