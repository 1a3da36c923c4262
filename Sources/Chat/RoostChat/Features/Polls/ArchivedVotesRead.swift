package import RoostCore
package import RoostModel

/// Reads a page of a poll's votes for an export, sorted by user. A page has at most `VotesRead.pageSize` voters.
package struct ArchivedVotesRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var seq: UInt64
    package var conversation: ConversationID
    /// The user for whom the export is made, if any. The page is empty if that user no longer learns of changes in the
    /// conversation, because they have left it or have blocked its other member.
    package var reader: UserID?
    package var after: UserID?

    package init(of seq: UInt64, in conversation: ConversationID, for reader: UserID?, after: UserID?) {
        self.seq = seq
        self.conversation = conversation
        self.reader = reader
        self.after = after
    }

    static var tag: UInt8 { 211 }
    static var isExport: Bool { true }
    var home: HomePartition { .of(conversation) }
    var needs: StateNeeds { .conversations([conversation], for: .everybody) }
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.seq, $0.conversation, $0.reader, $0.after) }, Self.init)
    }

    package func answer(in replica: ReplicaView) -> ReadStep<[UserVotes]> {
        // A former member gets no votes, because they must not learn who is still active.
        if let reader, replica.state.changesEnd(for: reader, in: conversation) < .max { return .answer([]) }
        let partition = replica.partition
        return .fromArchive(.messages(in: [conversation])) { store in
            try store.choices(
                in: PollChange.table, partition: partition, conversation: conversation, target: seq, after: after,
                limit: VotesRead.pageSize
            ).map(UserVotes.init)
        }
    }
}
