internal import NIOCore
internal import RoostCore

/// Spreads a burst of new connections, which wait in the kernel's backlog at no cost meanwhile. Accepting them all at
/// once would take the processor from open sessions.
///
/// Nothing tells the backlog's clients apart, so it must not stay full: the pauses shrink while the burst lasts.
final class AcceptPace: ChannelDuplexHandler {
    typealias InboundIn = any Channel
    typealias OutboundIn = Never

    /// At the beginning of a burst: about a tenth of a core.
    private static let perSecond = 1_000.0
    private static let atOnce = 8.0
    /// After so many nanoseconds of one burst, there are no more pauses.
    private static let patience = 2e9
    /// More than a busy loop's turn. Nobody can have been waiting if nothing was accepted for so long.
    private static let gap: UInt64 = 250_000_000
    /// A read that brings fewer has emptied the backlog.
    static let connectionsARead: UInt = 4

    private var bucket = TokenBucket()
    private var burstBegan: UInt64 = 0
    private var lastRead: UInt64 = 0
    /// In the read under way.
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
        (accepted, lastRead) = (0, now)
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
