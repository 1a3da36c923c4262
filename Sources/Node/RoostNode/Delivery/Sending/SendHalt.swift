internal import RoostChat
import RoostModel

/// Halts a session's sends to one conversation after a retryable refusal. Frames that the client wrote before it saw
/// the error would otherwise overtake the retry. All sends are refused until
/// - the client resends a refused id, which shows that it has seen the error, or
/// - it sends nothing for `quiet`, or `longest` has passed, so that a client that never retries is not locked out. Both
///   timeouts also wait for `SendBarriers`.
///
/// Times are in nanoseconds on the node's clock.
///
/// A timeout needs both a delay and the response to a later ping. Browsers answer pings automatically, so a ping alone
/// proves nothing, and frames may still be in flight after a delay alone.
struct SendHalt: Sendable {
    /// Half the advertised retry delay, so that a client that obeys it is never refused.
    static let quiet: UInt64 = 250_000_000
    static let longest: UInt64 = 10_000_000_000
    /// Only the first ids are kept, because they are resent first.
    static let maxIDs = 1_024

    /// The original refusal, which later sends get too.
    enum Reason: Sendable {
        case unavailable, rateLimited

        init?(_ result: CommandResult) {
            switch result {
            case .rejected(.unavailable): self = .unavailable
            case .rejected(.rateLimited), .tooSoon: self = .rateLimited
            default: return nil
            }
        }
    }

    let reason: Reason
    private let began: UInt64
    private var last: UInt64
    private var refused: Set<MessageID> = []

    init(_ reason: Reason, now: UInt64) {
        self.reason = reason
        began = now
        last = now
    }

    mutating func refuse(_ id: MessageID?) {
        if let id, refused.count < Self.maxIDs { refused.insert(id) }
    }

    /// Whether this send ends the halt. If not, it is recorded as refused.
    mutating func ends(with id: MessageID?, now: UInt64, isBehind: Bool = false) -> Bool {
        if let id, refused.contains(id) { return true }
        if isOver(now: now, isBehind: isBehind) { return true }
        last = now
        refuse(id)
        return false
    }

    /// Whether it has lasted long enough for a client that never sends a refused id again.
    func isOver(now: UInt64, isBehind: Bool) -> Bool {
        !isBehind && (now >= last + Self.quiet || now >= began + Self.longest)
    }
}
