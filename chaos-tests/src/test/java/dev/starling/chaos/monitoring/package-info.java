/** The dashboard and the monitoring page, checked against a real Prometheus and real speakers. */
@NullMarked
package dev.starling.chaos.monitoring;

import org.jspecify.annotations.NullMarked;
