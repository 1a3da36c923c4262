import NIOCore
import RoostChat
import RoostCore
import RoostModel

/// Shortcuts for the commands with which the simulation's checkers create accounts, groups and messages.
extension Command {
    static func account(named name: String) -> Command {
        Command(
            AccountRecord(
                user: UserID(foldedUsername: name), username: name, passwordHash: "-", role: .user,
                createdAt: SimulationClock.begin))
    }

    /// Returns a command that creates a group of these users. The first user is the owner.
    static func group(_ id: ConversationID, of users: [UserID], name: String? = nil) -> Command {
        Command(
            CreateConversationCommand(
                id: id, type: .group, name: name, creator: users[0], members: users.dropFirst().sorted()))
    }

    /// Returns a command that sends a message without any client session.
    static func send(
        _ content: ByteBuffer, to conversation: ConversationID, from sender: UserID,
        using generator: inout SeededGenerator
    ) -> Command {
        .send(
            SendCommand(
                conversation: conversation, peer: nil, sender: sender, device: DeviceID(validated: "none"),
                id: MessageID(.version4(using: &generator)), type: "text", content: content,
                order: SendOrder(session: SessionID(generator.next()), run: 1, counter: 1, base: 1)))
    }
}
