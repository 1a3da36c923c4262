/// Counts the users of a chat or a thread. All who open it share one object, which stays live until each has closed it.
struct OpenCount {
    /// The calls that are opening the object and have not returned yet. No `close` can be meant for them.
    private var opening = 0
    /// The calls that have returned the object, minus the calls of `close`.
    private var held = 0

    var isUnused: Bool { opening == 0 && held == 0 }

    mutating func beginOpening() { opening += 1 }

    mutating func finishOpening() {
        opening -= 1
        held += 1
    }

    /// Counts a call that returns the object at once, because it is open already.
    mutating func open() { held += 1 }

    mutating func close() { held = max(0, held - 1) }
}
