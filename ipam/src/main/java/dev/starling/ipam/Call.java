package dev.starling.ipam;

import dev.starling.ipam.claims.Request;

/** A request to send. Requests may run concurrently. */
public record Call(long id, Request request) {}
