internal import RoostModel

/// Works out which sends were refused when a node's errors name no message id. A node refuses at once but takes time to
/// accept, so the order of its results says nothing. The refused sends are those that are left when all others have
/// their result.
struct Suspects: Sendable {
    /// How long to wait for the sends' own results after an error, in milliseconds. The error may have been caused by a
    /// signal, such as typing, and not by any send.
    private static let grace: UInt64 = 5_000

    /// The sends that were in flight when an error without an id arrived, and have had no result since.
    private var unanswered: [MessageID] = []
    private var errors: [RoostError] = []
    private var notBefore: UInt64 = 0

    mutating func add(_ error: RoostError, inFlight: [MessageID], now: UInt64) {
        let known = Set(unanswered)
        unanswered += inFlight.filter { !known.contains($0) }
        if errors.count < unanswered.count { errors.append(error) }
        notBefore = max(notBefore, error.code == .invalidJSON ? now : now + Self.grace)
    }

    mutating func answered(_ id: MessageID) {
        unanswered.removeAll { $0 == id }
        if unanswered.isEmpty { errors = [] }
    }

    /// The time from which `blamed` returns sends, unless their results arrive first. It is nil while there are fewer
    /// errors than suspected sends, or no suspected sends.
    var due: UInt64? { !unanswered.isEmpty && unanswered.count <= errors.count ? notBefore : nil }

    func blamed(now: UInt64) -> [(MessageID, RoostError)] {
        guard let due, now >= due else { return [] }
        return Array(zip(unanswered, errors))
    }
}
