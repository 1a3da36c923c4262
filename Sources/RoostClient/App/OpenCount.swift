/// Counts who uses a chat or a thread, which all its openers share.
struct OpenCount {
    /// The calls that have not returned it yet. No `close` can be meant for them.
    private var opening = 0
    /// The calls that have returned it, less the calls of `close`.
    private var held = 0

    var isUnused: Bool { opening == 0 && held == 0 }

    mutating func beginOpening() { opening += 1 }

    mutating func finishOpening() {
        opening -= 1
        held += 1
    }

    /// Counts an opener who does not have to wait.
    mutating func open() { held += 1 }

    mutating func close() { held = max(0, held - 1) }
}
