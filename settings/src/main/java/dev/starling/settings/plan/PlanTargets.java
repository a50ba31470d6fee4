package dev.starling.settings.plan;

import dev.starling.core.Event;
import dev.starling.membership.Peer;
import java.util.List;
import java.util.function.Consumer;

/**
 * The receivers of a source of plans.
 *
 * @param expect receives the other speakers
 * @param plans receives each new plan
 * @param join joins the group. It runs once, when the peers are known: a speaker that joined
 *     earlier would be alone, and claim every IP
 */
public record PlanTargets(
    Consumer<List<Peer>> expect, Consumer<Event.PlanChanged> plans, Runnable join) {}
