package import NIOCore
package import RoostChat
internal import RoostCore
package import RoostModel
package import RoostProtocol

/// What a returning device needs besides its messages. A part is nil if it could not be read.
package struct Overview: Sendable {
    /// The most conversations in its list.
    package static let pageSize: UInt32 = 50

    /// The results of the first round of reads, which shares its packets with the session's subscriptions.
    package struct Reads: Sendable {
        package let id: MessageID?
        let given: ListState?
        let query: ListQuery
        let footprint: [PartitionID]
        let home: HomeAnswer<AccountRecord?>?
        let changes: Gathered<ListQuery.Responses>
        let people: [Person]?
    }

    /// Provides what a node needs from the API to respond to a client's `overview` frame.
    package struct Writer: Sendable {
        /// Decodes a list's `state`, or returns nil if the text is none.
        let state: @Sendable (String) -> ListState?
        /// Completes the overview, and calls back on the core executor with its frame.
        let finish: @Sendable (Reads, @escaping @Sendable (ByteBuffer) -> Void) -> Void

        package init(
            state: @escaping @Sendable (String) -> ListState?,
            finish: @escaping @Sendable (Reads, @escaping @Sendable (ByteBuffer) -> Void) -> Void
        ) {
            self.state = state
            self.finish = finish
        }
    }

    package var account: AccountRecord?
    /// The first page of the list of conversations, or of its changes.
    package var list: Gathered<ShownList>
    /// Whether the client has passed the state of a list.
    package var hasSince: Bool
    /// The profiles that the client has asked for, including those that it may not be shown.
    package var people: [Person]?
}

extension NodeService {
    /// Completes an overview. That takes further reads only if the list has changes that need them.
    package func overview(from reads: Overview.Reads) async -> Overview {
        let page = reads.query.page
        // The user may have joined a conversation in a partition of which the session has not heard yet.
        let footprint = Set(reads.home?.footprint.all ?? []).union(reads.footprint)
        let found =
            footprint.count == reads.footprint.count
            ? await list(reads.query, in: reads.footprint, from: reads.changes)
            : await list(page, in: footprint.sorted(), since: reads.given, isLean: reads.query.blank.isLean)
        return Overview(
            account: reads.home?.value, list: await show(found, of: page, since: reads.given),
            hasSince: reads.given != nil, people: reads.people)
    }
}
