import OrderedCollections
internal import RoostChat
internal import RoostCore
import RoostModel
import RoostStorage

extension Partition {
    /// Of one user in one partition.
    private static let badgeConversations = 32

    func badges(_ read: BadgesRead, _ finish: @escaping Finish) {
        let (partition, now) = (id, clusterTime)
        let unread = read.users.map { user in
            state.unreadRanges(of: user, unmutedAt: now, limit: Self.badgeConversations).map { conversation, range in
                (conversation, range, state.hidden(by: user, in: conversation))
            }
        }
        guard unread.contains(where: { !$0.isEmpty }) else { return finish(self, read.answer(unread.map { _ in 0 })) }
        fromStore(
            for: read.users.first, of: nil,
            { (store: any NodeStore) throws(StoreError) -> [UInt64] in
                var badges = [UInt64](repeating: 0, count: unread.count)
                for (place, user) in read.users.enumerated() {
                    for (conversation, range, hidden) in unread[place] {
                        badges[place] += try store.unread(
                            partition: partition, conversation: conversation, by: user, in: range, hidden: hidden,
                            at: now
                        ).messages
                    }
                }
                return badges
            }, failed: { finish($0, .failure(.unavailable)) }, { finish($0, read.answer($1)) })
    }
}
