internal import RoostAPI
internal import RoostBackup
internal import RoostImport
internal import RoostModel

extension History {
    /// Returns the departures and returns in a chat, with the members' accounts.
    func moves(in chat: RoostImport.Chat) -> [MemberMoves.Move] {
        chat.moves.compactMap { move in
            UsernameRules.userID(named: username(of: move.person)).map {
                MemberMoves.Move(user: $0, isReturn: move.isReturn, position: move.position, time: move.time)
            }
        }
    }
}

/// Finds out what the departures and returns in a WhatsApp or Telegram export mean for a stored conversation.
extension EarlierImports {
    /// Returns nil if nobody has left or joined the chat.
    func moves(in index: Int, members: [UserID], stored: StoredConversation, _ overlap: Overlap) async throws
        -> MemberMoves?
    {
        guard history.mayHaveMoves(in: index) else { return nil }
        let tolerance = history.product.precision + Self.second
        history.findMoves(in: index, others: try await others(in: stored, besides: members, tolerance: tolerance))
        let chat = history.chats[index]
        var isOutdated = false
        try await stored.scan(from: (chat.times?.upperBound ?? 0) + tolerance) { message in
            isOutdated = message.seq > overlap.lastSeq
            return !isOutdated
        }
        var moves = history.moves(in: chat)
        if isOutdated, overlap.newMessages(from: 0) == 0 {
            // A newer export has been imported, which knows better who has come back after this one's last message.
            moves.removeAll { $0.position == chat.count }
        }
        guard !moves.isEmpty else { return nil }
        let seqs = overlap.neighbours(of: moves.map(\.position))
        return try await stored.place(Array(zip(moves, seqs)), tolerance: tolerance, members: members)
    }

    /// Returns the conversation's members whom the export knows only from its notices, if at all.
    private func others(in stored: StoredConversation, besides members: [UserID], tolerance: Int64) async throws
        -> [History.StoredMember]
    {
        let chosen = Dictionary(grouping: history.options.accounts) { UsernameRules.userID(named: $0.value) }
        let lastEvent = try await stored.end().lastEvent
        var others: [History.StoredMember] = []
        for user in Set(stored.members.keys).subtracting(members).sorted() {
            guard let account = try await Import.identity(of: user, in: client) else { continue }
            let names = chosen[user]?.map(\.key) ?? []
            // Anybody else may have been added in Roost, and share a name with a person of the export by chance.
            let isKnown = account.isPlaceholder || !names.isEmpty
            guard isKnown || stored.members[user]?.isCurrent == true else { continue }
            others.append(
                History.StoredMember(
                    username: account.username, name: account.name, chosenNames: names,
                    hasExportedName: account.isPlaceholder && !account.hasLogin,
                    since: isKnown ? .min : lastEvent - tolerance))
        }
        return others
    }
}
