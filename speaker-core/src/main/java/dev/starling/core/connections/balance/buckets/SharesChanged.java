package dev.starling.core.connections.balance.buckets;

import dev.starling.core.Note;

/**
 * Tells the log that the shares of balanced IPs have changed. One failure may change 1,000 IPs, so
 * one note stands for all.
 *
 * @param ip the first of them
 * @param ips their number
 * @param status the new shares of the first
 */
public record SharesChanged(String ip, int ips, BalanceStatus status) implements Note.OfFeature {}
