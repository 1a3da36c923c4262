internal import NIOCore
internal import RoostAPI
internal import RoostChat
internal import RoostCore
internal import RoostHTTPServer
package import RoostModel
internal import RoostSystem

/// A conversation that the cluster already has, as it is seen by an import that may add to it. Times are microseconds
/// since 1970.
package struct StoredConversation: Sendable {
    package let id: ConversationID
    /// The group's name, or nil for a direct conversation.
    package let name: String?
    /// The current and former members.
    package private(set) var members: [UserID: (isCurrent: Bool, readSeq: UInt64)] = [:]
    private var owner: UserID?
    private(set) var admins: [UserID] = []
    /// The last membership of each current and former member.
    private(set) var memberships: [UserID: ArchivedMember.Membership] = [:]
    let client: DataClient

    /// Reads the conversation and its members from the cluster. Returns nil if there is no such conversation.
    package init?(_ id: ConversationID, in client: DataClient) async throws {
        guard let head = try await client.ask(ArchivedConversationRead(id, after: nil)) else { return nil }
        self.id = id
        name = head.name
        self.client = client
        var page = head.members
        while true {
            for member in page {
                members[member.user] = (member.isCurrent, member.readSeq)
                memberships[member.user] = member.memberships.last
                if member.isCurrent, member.role == .admin { admins.append(member.user) }
            }
            if let found = page.first(where: { $0.isCurrent && $0.role == .owner }) { owner = found.user }
            guard page.count == ArchivedConversationRead.limit else { break }
            page = try await client.ask(ArchivedConversationRead(id, after: page.last?.user))?.members ?? []
        }
    }

    package func isOpen() async throws -> Bool {
        try await client.ask(ArchivedAccessRead(of: id)).rules.visibility == .open
    }

    package func end() async throws -> (lastEvent: Int64, lastMessage: Int64) {
        let end = try await client.ask(ConversationEndRead(of: id))
        return (end.lastEvent, end.lastMessage)
    }

    /// Returns the current members who have read every message.
    package func readers() async throws -> [UserID] {
        let current = members.filter(\.value.isCurrent)
        var lowest: UInt64 = .max
        // Edits and reactions take seqs too, so several different read marks may all lie after the last message.
        for mark in Set(current.values.map(\.readSeq)).sorted(by: >) {
            guard try await page(after: mark).isEmpty else { break }
            lowest = mark
        }
        return current.filter { $0.value.readSeq >= lowest }.keys.sorted()
    }

    /// Makes the group private, and removes these members. If the owner is among them, no guest becomes the new owner.
    package func restrict(removing users: [UserID]) async throws {
        var guests: [UserID] = []
        if let owner, users.contains(owner) { guests = try await currentGuests() }
        var commands: [Command] = []
        for removed in users.isEmpty ? [[]] : users.chunks(of: 500) {
            let restriction = RestrictImportCommand(id, removing: removed)
            commands.append(
                guests.isEmpty ? Command(restriction) : Command(HandOverImportCommand(restriction, passingOver: guests))
            )
        }
        try await apply(commands)
    }

    /// Deletes imported messages. The deletions are dated just after the conversation's last event, which leaves room
    /// for the messages of the next export.
    package func delete(_ messages: [Message]) async throws {
        for batch in messages.chunks(of: 250) {
            let lastEvent = try await end().lastEvent
            let deletions = batch.enumerated().map { index, message -> Command in
                var send = SendCommand(importing: message)
                send.id = MessageID(.version5(namespace: message.id.uuid, name: "deletion".utf8))
                send.type = ""
                send.content = ByteBuffer()
                send.change = MessageChange(target: message.seq, author: message.sender, kind: .delete)
                send.importedTime = lastEvent + Int64(index) + 1
                return .send(send.completed(for: message, hasExpired: false))
            }
            for case .rejected in try await client.apply(deletions) {
                throw NodeRunError(
                    .cannotCreate, "\(id) has changed while messages were being deleted: run the import again")
            }
        }
    }

    func apply(_ commands: [Command]) async throws {
        for case .rejected(let rejection) in try await client.apply(commands) {
            throw NodeRunError(.cannotCreate, "a change of \(id) was refused: \(Problem(rejection).detail)")
        }
    }

    private func currentGuests() async throws -> [UserID] {
        let current = members.filter(\.value.isCurrent).keys.sorted()
        return try await client.accounts(of: current).compactMap { $0?.isGuest == true ? $0?.user : nil }
    }

    /// Passes the messages that earlier imports have added, from `time` on, to `take`, until that returns false.
    package func scan(from time: Int64, _ take: (Message) throws -> Bool) async throws {
        var messages = try await page(from: time)
        while let last = messages.last {
            for message in messages where message.originDevice.text == "import" {
                guard try take(message) else { return }
            }
            messages = try await page(after: last.seq)
        }
    }

    private func page(after seq: UInt64) async throws -> [Message] {
        try await client.ask(ArchivedMessagesRead(of: id, for: nil, after: seq)).map(\.message)
    }

    /// Returns the first page of messages that were sent at `time` or later. Times rise with the seq, so it finds them
    /// by an exponential and then a binary search.
    func page(from time: Int64) async throws -> [Message] {
        var low = UInt64(0)
        var high = UInt64?.none
        var next = UInt64(0)
        while low < high ?? .max {
            let messages = try await page(after: next)
            if let first = messages.first, first.sentAt < time {
                low = messages.last { $0.sentAt < time }?.seq ?? first.seq
                if messages.last?.seq != low { return messages.filter { $0.seq > low } }
            } else if next == low {
                return messages
            } else {
                high = next
            }
            next = high.map { low + ($0 - min(low, $0)) / 2 } ?? 2 * low
        }
        return try await page(after: low)
    }
}
