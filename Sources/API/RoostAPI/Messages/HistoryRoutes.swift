internal import NIOCore
internal import RoostChat
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostProtocol

extension ServerFeature {
    package static let messages = ServerFeature(parts: [HistoryRoutes.self, SyncRoutes.self, ServerMessageRoutes.self])
}

/// `/conversations/{id}/messages`: pages of a conversation's log, and what became of a message.
struct HistoryRoutes: FeaturePart {
    private static let maxSeqs = 50
    private static let maxMembers: UInt32 = 1_000

    let services: Services

    func add(to table: RouteTable) {
        table.get("/api/conversations/:id/messages", .userOrGuest, .light) {
            let only: HistoryFilter? = try HistoryFilter($0)
            let filter: ThreadFilter? = try ThreadFilter($0, besides: only)
            if let seqs = $0.query("seqs") { return try await some(seqs, $0.id("id"), $0) }
            return try await page($0, $0.id("id"), $0.caller(), only, filter)
        }
        table.delete("/api/conversations/:id/messages/:seq", .userOrGuest) {
            try await hide($0, $0.seq("seq"), $0.id("id"), $0.caller())
        }
        table.get("/api/conversations/:id/messages/:seq/receipts", .userOrGuest) {
            try await receipts($0, $0.seq("seq"), $0.id("id"), $0.caller())
        }
    }

    private func hide(_ request: Request, _ seq: UInt64, _ id: ConversationID, _ caller: Caller) async throws
        -> Response
    {
        guard request.query("for") == "me" else {
            throw Problem.invalid("add ?for=me; to delete a message for everybody, send a delete frame")
        }
        let command = SendCommand(.hide, of: seq, in: id, by: caller.user, id: MessageID(await node.makeUUID()))
        let detail = "you have deleted too many single messages here; clear older ones with cleared_to"
        try await node.apply(.send(command), explaining: [.limitExceeded: .limitExceeded(detail)])
        return .object { $0.field("status", "deleted") }
    }

    /// The messages with these seqs. Missing ones are omitted.
    private func some(_ text: String, _ id: ConversationID, _ request: Request) async throws -> Response {
        let seqs = text.split(separator: ",").map { UInt64($0) ?? 0 }
        guard (1...Self.maxSeqs).contains(seqs.count), seqs.allSatisfy({ (1..<UInt64(Int64.max)).contains($0) }) else {
            throw Problem.invalid("seqs must be 1 to \(Self.maxSeqs) numbers separated by commas")
        }
        let caller = try request.caller(calls: 1 + seqs.count / 10)
        var messages: [Message] = []
        for seq in Set(seqs).sorted(by: >) {
            try Task.checkCancellation()
            messages += try await node.ask(
                HistoryRead(of: id, for: caller.user, before: seq + 1, after: seq - 1, limit: 1).with(
                    caller.viewer.rights))
        }
        return await .page(messages)
    }

    /// The members who have received the message, including its sender, and whether they have read it.
    private func receipts(
        _ request: Request, _ seq: UInt64, _ id: ConversationID, _ caller: Caller
    ) async throws -> Response {
        let after = try request.query("after", as: UserID.self)
        let newest = HistoryRead(of: id, for: caller.user, before: seq + 1, after: nil, limit: 1)
        guard try await node.ask(newest).first?.seq == seq else { throw Problem(.unknownMessage) }
        let read = MembersRead(of: id, for: caller.user, after: after, limit: Self.maxMembers, seq: seq)
        guard let members = try await node.ask(read) else { throw Problem(.noConversation(id)) }
        let received = members.filter { max($0.delivered, $0.read) >= seq }
        let people = try await node.people(received.lazy.map(\.user))
        return .object {
            $0.objects("receipts", received) { json, member in
                people.known(member.user).writeFields(to: &json)
                json.field("read", member.read >= seq)
            }
            let isFull = members.count == Int(Self.maxMembers)
            $0.field("next_cursor", isFull ? members.last?.user.description : nil)
        }
    }

    private func page(
        _ request: Request, _ id: ConversationID, _ caller: Caller, _ only: HistoryFilter?, _ filter: ThreadFilter?
    ) async throws -> Response {
        let blocked: [UserID] = only == .mentions ? try await node.ask(AccountRead(caller.user))?.blocked ?? [] : []
        func read(before: UInt64?, after: UInt64?, skip: UInt32 = 0, limit: UInt32) async throws -> [Message] {
            let read: HistoryRead = HistoryRead(
                of: id, for: caller.user, before: before, after: after, skip: skip, limit: limit,
                selection: only?.selection
            ).with(caller.viewer.rights)
            if only == .mentions { return try await node.ask(MentionsRead(read, line: filter?.line, blocked: blocked)) }
            if only == .pinChanges { return try await node.ask(PinChangesRead(read)) }
            if let filter { return try await filter.page(read, at: node) }
            return try await node.ask(read)
        }
        let size: UInt32 = try request.query("size", in: 1...100) ?? 50
        if let seq: UInt64 = try request.query("around", in: 1...UInt64(Int64.max) - 1) {
            let older = try await read(before: seq + 1, after: nil, limit: (size + 1) / 2)
            let newer = size < 2 ? [] : try await read(before: nil, after: seq, limit: size / 2)
            return await .page(newer.reversed() + older)
        }
        let page: UInt32 = try request.query("page", in: 1...1_000_000) ?? 1
        let before: UInt64? = try request.query("before", in: 0...UInt64(Int64.max))
        let after: UInt64? = try request.query("after", in: 0...UInt64(Int64.max))
        guard before == nil || after == nil else { throw Problem.invalid("before and after cannot be combined") }
        let isAscending = after != nil
        var messages = try await read(
            before: isAscending ? nil : before ?? UInt64(Int64.max), after: after, skip: (page - 1) * size,
            limit: size)
        // Each read is limited in bytes, so a page of large messages takes several.
        var part = messages
        while messages.count < size, let last = part.last?.seq, isFull(part) {
            try Task.checkCancellation()
            part = try await read(
                before: isAscending ? nil : last, after: isAscending ? last : nil,
                limit: size - UInt32(messages.count))
            messages += part
        }
        return await .page(messages)
    }

    /// Returns whether the limit of bytes may have cut a read short. The next message may be larger than `max_content`
    /// allows now, if it was imported or the setting was lowered.
    private func isFull(_ part: [Message]) -> Bool {
        let bytes = part.reduce(0) { $0 + $1.payloadBytes }
        return bytes >= ReadLimits.bytes / 2 || bytes + node.configuration.limits.maxContent > ReadLimits.bytes
    }
}

extension Response {
    fileprivate static func page(_ messages: [Message]) async -> Response {
        await json(about: messages.reduce(2) { $0 + $1.estimatedJSONBytes }) { $0.value(messages) }
    }
}

extension Message {
    /// About how long the message is as JSON.
    var estimatedJSONBytes: Int {
        let extras: Int = details.map { ($0.meta?.readableBytes ?? 0) + 40 * $0.mentions.count } ?? 0
        return 280 + payloadBytes + extras + 128 * attachments.count + 48 * (state?.reactions.count ?? 0)
    }
}
