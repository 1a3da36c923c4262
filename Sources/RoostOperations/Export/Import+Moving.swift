package import Foundation
internal import NIOCore
internal import RoostChat
internal import RoostCore
package import RoostModel
internal import RoostServer

/// What an import needs whose records were made from another product's export, and come in several files.
extension Import {
    /// Refuses to begin unless the `chosen` accounts exist, and no name of a placeholder belongs to somebody who signed up.
    package static func checkAccounts(chosen: [String], placeholders: [String], in client: DataClient) async throws {
        _ = try await client.begin("import", as: Cluster.self)
        try await client.requireUpgraded()
        let wanted = chosen.map { (name: $0, isChosen: true) } + placeholders.map { (name: $0, isChosen: false) }
        let flaws = try await concurrently(wanted) { name, isChosen -> String? in
            guard let id = UsernameRules.userID(named: name), let account = try await client.ask(AccountRead(id)) else {
                return isChosen ? "--user: there is no account \(name): create it with roost users create" : nil
            }
            if isChosen { return account.isDeleted ? "--user: the account \(name) is deleted" : nil }
            return account.createdAt == 0
                ? nil : "somebody has signed up as \(name), the name of a placeholder: choose an account with --user"
        }
        try ImportFile.refuse(flaws.compactMap(\.self))
    }

    package static func conversations(in client: DataClient) async throws -> [ConversationID] {
        var all: [ConversationID] = []
        for partition in try await client.begin("import", as: DataClient.Cluster.self).partitionIDs {
            var ids = try await client.ask(ConversationIDsRead(after: nil), of: partition)
            while let last = ids.last {
                all += ids
                ids = try await client.ask(ConversationIDsRead(after: last), of: partition)
            }
        }
        return all
    }

    /// Nil if there is no such conversation. It counts up to 500 members.
    package static func head(of id: ConversationID, in client: DataClient) async throws -> (name: String, members: Int)?
    {
        try await client.ask(ArchivedConversationRead(id, after: nil)).map { ($0.name ?? "", $0.members.count) }
    }

    /// Nil if the account is deleted.
    package static func username(of user: UserID, in client: DataClient) async throws -> String? {
        try await client.ask(AccountRead(user)).flatMap { $0.isDeleted ? nil : $0.username }
    }

    /// A conversation's imported messages from a time on, for as long as `take` returns true.
    package static func scan(
        _ id: ConversationID, from time: Int64, in client: DataClient,
        _ take: ((id: MessageID, seq: UInt64, sender: UserID, sentAt: Int64, content: Data, attached: Int)) throws ->
            Bool
    ) async throws {
        var messages = try await page(of: id, from: time, in: client)
        while let last = messages.last {
            for message in messages where message.originDevice.text == "import" {
                let (content, files) = (
                    Data(message.content.readableBytesView), message.details?.attachments.count ?? 0
                )
                guard try take((message.id, message.seq, message.sender, message.sentAt, content, files)) else {
                    return
                }
            }
            messages = try await client.ask(ArchivedMessagesRead(of: id, for: nil, after: last.seq)).map(\.message)
        }
    }

    /// Finds the place by doubling and halving, since times rise with the seq.
    private static func page(of id: ConversationID, from time: Int64, in client: DataClient) async throws -> [Message] {
        func page(after seq: UInt64) async throws -> [Message] {
            try await client.ask(ArchivedMessagesRead(of: id, for: nil, after: seq)).map(\.message)
        }
        var (low, high, next) = (UInt64(0), UInt64?.none, UInt64(0))
        while low < high ?? .max {
            let messages = try await page(after: next)
            if let first = messages.first, first.sentAt < time {
                low = messages.last { $0.sentAt < time }?.seq ?? first.seq
                if messages.last?.seq != low { break }
            } else {
                high = next
            }
            next = high.map { low + ($0 - min(low, $0)) / 2 } ?? 2 * low
        }
        return try await page(after: low)
    }
}
