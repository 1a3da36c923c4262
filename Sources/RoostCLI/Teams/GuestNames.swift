internal import RoostClient

/// Somebody whose name the terminal shows.
protocol NamedPerson {
    var username: String { get }
    var isGuest: Bool { get }
}

extension NamedPerson {
    var markedName: String { isGuest ? "\(username) (guest)" : username }
}

extension User: NamedPerson {}
extension Conversation.Member: NamedPerson {}
