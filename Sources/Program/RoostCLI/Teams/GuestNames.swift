internal import RoostClient
internal import RoostModel

/// Somebody whose name the terminal shows.
protocol NamedPerson {
    var username: String { get }
    var isGuest: Bool { get }
}

extension NamedPerson {
    var markedName: String { isGuest ? "\(username) (guest)" : username }
}

extension User: NamedPerson {
    /// The name to show for the bot account of an incoming webhook, whose username is only an id. It is nil for other
    /// users.
    var hookName: String? { HookBot.isOne(username: username, isBot: isBot) ? name.map { "\($0) (webhook)" } : nil }
}

extension Conversation.Member: NamedPerson {}
