import RoostChat
import RoostCore

/// The rate limits of one user at this node, as token buckets. Times are in nanoseconds.
struct UserRates: Sendable {
    /// A kind of work of which each user gets a fair share, whether they are connected to this node or not.
    enum Share {
        /// Deliveries of the user's messages to devices, in the partitions that this node leads.
        case deliveries
        /// Messages that are read from the log for the user's devices.
        case backlog
        /// Rows that the node's event loop reads to load uncached conversations to which the user writes.
        case coldRows

        fileprivate func limit(_ limits: ClusterConfig.Limits) -> RateLimit? {
            let rate = self == .coldRows ? limits.coldRowsPerSecondUser : limits.deliveriesPerSecondUser
            guard self == .backlog, rate > 0 else { return RateLimit(rate) }
            return RateLimit(perSecond: UInt64(rate), atOnce: UInt64(DeliveryWindow.readLimit))
        }
    }

    private var messages = TokenBucket()
    private var bytes = TokenBucket()
    /// The number of pieces of streamed answers since the last piece that was charged as a message.
    private var pieces: UInt8 = 0
    private var checks = TokenBucket()
    private var deliveries = TokenBucket()
    private var backlog = TokenBucket()
    private var coldRows = TokenBucket()

    /// Charges a message and returns nil if it is allowed. Otherwise returns the nanoseconds to wait. The size is
    /// charged after the decision, so that even a message larger than the burst can pass. Ten pieces of a streamed
    /// answer count as one message.
    mutating func chargeRateLimit(of size: Int, isPiece: Bool = false, _ limits: ClusterConfig.Limits, now: UInt64)
        -> UInt64?
    {
        let messageLimit = RateLimit(limits.messagesPerSecondUser, atOnce: 5)
        let byteLimit = RateLimit(limits.bytesPerSecondUser, atOnce: 2)
        let messageWait = messageLimit.flatMap { messages.wait($0, now: now) } ?? 0
        let wait = max(messageWait, byteLimit.flatMap { bytes.wait($0, now: now) } ?? 0)
        guard wait == 0 else { return wait }
        if isPiece { pieces = (pieces + 1) % 10 }
        if let messageLimit, !isPiece || pieces == 0 { messages.take(1, of: messageLimit, now: now) }
        if let byteLimit { bytes.take(size, of: byteLimit, now: now) }
        return nil
    }

    /// Charges a check of whether the user may watch the presence of so many `users`. Returns the time to wait, or nil
    /// if the check may begin.
    mutating func takeCheck(of users: Int, now: UInt64) -> UInt64? {
        checks.take(RateLimit(perSecond: 1_000, atOnce: 100), count: users, now: now)
    }

    func wait(for share: Share, _ limits: ClusterConfig.Limits, now: UInt64) -> UInt64? {
        let bucket = share == .deliveries ? deliveries : share == .backlog ? backlog : coldRows
        return share.limit(limits).flatMap { bucket.wait($0, now: now) }
    }

    mutating func charge(_ share: Share, _ count: Int, _ limits: ClusterConfig.Limits, now: UInt64) {
        guard let limit = share.limit(limits) else { return }
        switch share {
        case .deliveries: deliveries.take(count, of: limit, now: now)
        case .backlog: backlog.take(count, of: limit, now: now)
        case .coldRows: coldRows.take(count, of: limit, now: now)
        }
    }

    /// Resets the limits on messages, bytes and presence checks, once the user's last device has disconnected. The
    /// limits on each `Share` are kept.
    mutating func disconnected() {
        messages = TokenBucket()
        bytes = TokenBucket()
        checks = TokenBucket()
    }

    func isRested(at now: UInt64) -> Bool {
        deliveries.isFull(at: now) && backlog.isFull(at: now) && coldRows.isFull(at: now) && messages.isFull(at: now)
            && bytes.isFull(at: now)
    }
}
