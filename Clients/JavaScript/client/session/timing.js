/**
 * The times and bounds of a session, in milliseconds. docs/internals/sdk-behaviour.md says what each is for.
 * @typedef {typeof timing} Timing
 */
export const timing = {
  /** The first delay before connecting again is at most `least`; it doubles with each failure in a row. */
  backoff: { least: 200, most: 10_000 },
  /** Where a node says "too many": so long at least, four times as long at most. */
  later: 5_000,
  /** A session that lasted so long ends the row of failures. */
  lastingAfter: 5_000,
  /** From dialling to the welcome. */
  welcomeWithin: 10_000,
  liveness: {
    /** An operation may be unanswered for this long before a ping follows it. */
    pingAfter: 1_500,
    /** A page that somebody looks at pings after this much silence. */
    pingWhileVisible: 5_000,
    /** How long a ping may be unanswered before a spare connection is dialled. It grows on a slow line. */
    patience: { least: 1_500, most: 10_000 },
    /** A connection is given up so long after a ping. The shorter time is for one that was doubtful before the ping. */
    pongWithin: { usual: 20_000, urgent: 5_000 },
    /** A second move within this time suggests that the line is slow, rather than the nodes. */
    calmAfter: 15_000,
    /** The extra time for a long frame. It ends if no connection has been left for `lasts` beyond that time. */
    slack: { least: 15_000, most: 120_000, lasts: 60_000 },
    /** After more failures in a row, a dial gets no spare, because that would only add load. */
    maxFailures: 4,
  },
  /** Tokens in a row that did not lead to a lasting session. */
  maxRefusedTokens: 3,
  /** Between two requests for a token in place of one that expires: a quarter of the time left, within these. */
  renewal: { least: 250, most: 5_000 },
  /**
   * Operations under way at once; one not answered for so long means that the connection is dead. After an error that
   * may have been for a signal, they have `grace` to be answered.
   */
  outbox: { maxUnderWay: 64, answerWithin: 30_000, grace: 5_000 },
  /** An acknowledgement waits so long for more, unless there are enough. */
  inbox: { delay: 50, batch: 64, maxConversations: 16_384 },
}
