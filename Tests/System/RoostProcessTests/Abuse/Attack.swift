/// One way to hurt others within the limits that every user has. A new one is a file in `Attacks` and its place in `all`.
struct Attack: Sendable {
    /// What each caller repeats until it is cancelled. Errors do not end the attack.
    typealias Step = @Sendable (_ caller: Int) async throws -> Void

    let name: String
    /// What the hostile accounts do, in a sentence.
    let summary: String
    /// The number of concurrent callers.
    let callers: Int
    /// Its calls reach all nodes at once, so where those share cores, the p99 shows only that they queue for one.
    var isJudgedByLoopShare: Bool = false
    /// Makes what the attack needs, before anything is measured.
    let prepare: @Sendable (Attacker) async throws -> Step

    static let all: [Attack] = [
        .calls, .history, .deaf, .sync, .groups, .members, .sends, .contents, .fanout, .frames, .openings, .backlog,
        .watchers, .logins, .tokens, .bodies, .silence, .pages, .uploads, .downloads,
    ]
}
