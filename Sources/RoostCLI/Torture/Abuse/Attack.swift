/// One way to hurt others within the limits that every user has. A new one is a file in `Attacks` and its place in `all`.
struct Attack: Sendable {
    /// What each caller does, over and over. It ends when its task is cancelled; what it throws is its own misfortune.
    typealias Step = @Sendable (_ caller: Int) async throws -> Void

    let name: String
    /// What the hostile accounts do, in a sentence.
    let summary: String
    /// That are at work at the same time.
    let callers: Int
    /// Makes what the attack needs, before anything is measured.
    let prepare: @Sendable (Attacker) async throws -> Step

    static let all: [Attack] = [
        .calls, .history, .deaf, .sync, .groups, .members, .sends, .contents, .fanout, .frames, .openings, .backlog,
        .watchers, .logins, .tokens, .bodies, .silence, .pages, .uploads, .downloads,
    ]
}
