import RoostChat
import RoostCore

/// What one user may ask of this node. Times are in nanoseconds.
struct UserRates: Sendable {
    /// Work that a user gets a fair share of, whether they are connected here or not.
    enum Share {
        /// Fan-out in the partitions that this node leads.
        case deliveries
        /// Messages read from the log for the user's devices.
        case backlog
        /// Rows loaded on the core executor.
        case coldRows

        fileprivate func limit(_ limits: ClusterConfig.Limits) -> RateLimit? {
            let rate = self == .coldRows ? limits.coldRowsPerSecondUser : limits.deliveriesPerSecondUser
            guard self == .backlog, rate > 0 else { return RateLimit(rate) }
            return RateLimit(perSecond: UInt64(rate), atOnce: UInt64(DeliveryWindow.readLimit))
        }
    }

    private var messages = TokenBucket()
    private var bytes = TokenBucket()
    /// Of streamed answers, since the last that counted as a message.
    private var pieces: UInt8 = 0
    private var checks = TokenBucket()
    private var deliveries = TokenBucket()
    private var backlog = TokenBucket()
    private var coldRows = TokenBucket()

    /// Returns nil if the message is allowed, otherwise the nanoseconds to wait. The size is charged afterwards, so
    /// that even a message larger than the burst can pass. Ten pieces count as one message.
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

    /// Paces the checks of whom the user may watch. Returns the time to wait, or nil if this one may begin.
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

    /// The user's last device is gone. Only the shares outlast it.
    mutating func disconnected() { (messages, bytes, checks) = (TokenBucket(), TokenBucket(), TokenBucket()) }

    func isRested(at now: UInt64) -> Bool {
        deliveries.isFull(at: now) && backlog.isFull(at: now) && coldRows.isFull(at: now) && messages.isFull(at: now)
            && bytes.isFull(at: now)
    }
}
