internal import NIOCore
internal import RoostCore

/// Limits the rate at which a listening socket accepts a burst of new connections. Meanwhile they wait in the kernel's
/// backlog at no cost. Accepting them all at once would take CPU time from open sessions.
///
/// The server cannot tell the clients in the backlog apart, so a backlog that stayed full would lock all of them out.
/// The pauses therefore shrink while a burst lasts.
final class AcceptPace: ChannelDuplexHandler {
    typealias InboundIn = any Channel
    typealias OutboundIn = Never

    /// The connections that are accepted per second at the beginning of a burst. They take about a tenth of a CPU core.
    private static let perSecond = 1_000.0
    private static let atOnce = 8.0
    /// The duration of a burst, in nanoseconds, after which there are no more pauses.
    private static let patience = 2e9
    /// A burst is over if nothing was accepted for this many nanoseconds. That is longer than an iteration of a busy
    /// event loop, so no connection can have been waiting.
    private static let gap: UInt64 = 250_000_000
    /// The most connections that one read of the listening socket accepts. A read that accepts fewer has emptied the
    /// backlog.
    static let connectionsARead: UInt = 4

    private var bucket = TokenBucket()
    private var burstBegan: UInt64 = 0
    private var lastRead: UInt64 = 0
    /// The number of connections that the current read has accepted.
    private var accepted = 0
    private var isPaused = false

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        accepted += 1
        context.fireChannelRead(data)
    }

    func channelReadComplete(context: ChannelHandlerContext) {
        let now = context.eventLoop.now.uptimeNanoseconds
        if accepted < Self.connectionsARead || now - lastRead > Self.gap { burstBegan = now }
        bucket.take(accepted, of: limit(at: now), now: now)
        accepted = 0
        lastRead = now
        context.fireChannelReadComplete()
    }

    func read(context: ChannelHandlerContext) {
        guard !isPaused else { return }
        let now = context.eventLoop.now.uptimeNanoseconds
        guard let wait = bucket.wait(limit(at: now), now: now) else { return context.read() }
        isPaused = true
        context.eventLoop.assumeIsolated().scheduleTask(in: .nanoseconds(Int64(clamping: wait))) {
            self.isPaused = false
            context.read()
        }
    }

    private func limit(at now: UInt64) -> RateLimit {
        let left = max(0.001, 1 - Double(now - burstBegan) / Self.patience)
        return RateLimit(perSecond: UInt64(Self.perSecond / left), atOnce: UInt64(Self.atOnce / left))
    }
}
