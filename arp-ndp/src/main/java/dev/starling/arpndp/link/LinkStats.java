package dev.starling.arpndp.link;

/**
 * A link's counters since it was opened.
 *
 * @param received frames that passed the capture filter
 * @param sent frames that the kernel accepted
 * @param sendFailures frames that could not be sent
 * @param handlerFaults frames whose handler threw, which indicates a bug
 * @param kernelDrops frames that the kernel dropped because the capture was too slow
 */
public record LinkStats(
    long received, long sent, long sendFailures, long handlerFaults, long kernelDrops) {}
