import RoostChat
import RoostCore
import RoostModel

/// Passes the news from partitions' leaders on to the sessions that it concerns. News says that something other than a
/// message has changed, such as a profile, a receipt or an account.
extension Node {
    /// Handles a batch of news. News does no harm if it is late or comes twice, so the batch is passed on even if the
    /// leader's numbered stream to this node has a gap.
    func receive(_ batch: NewsBatch, from node: NodeID) {
        streams.received(batch, from: node)
        tellSessions(batch.sessions)
        for news in batch.accounts { receive(news, of: batch.partition) }
    }

    func tellSessions(_ list: [SessionNews]) {
        for news in list { for slot in news.slots { users.device(slot)?.onCore { $0.tell(news) } } }
    }

    private func receive(_ news: AccountNews, of partition: PartitionID) {
        switch news {
        case .account(let user):
            for device in devices(of: user) {
                device.onCore {
                    $0.accountChanged()
                    if $0.wantsNews { $0.refresh(.profile(user)) }
                }
            }
        case .presence(let user): watchers.readAgain([user])
        case .block(let blocker, let user):
            for device in devices(of: user) { device.user.onCore { $0.reviewWatched(by: device) { $0 == blocker } } }
        case .team:
            for device in users.allDevices where device.wantsState { device.onCore { $0.refresh(.team) } }
        case .unknown:
            let isHere: @Sendable (UserID) -> Bool = { [context] in context.partition(of: $0) == partition }
            for user in Set(users.allDevices.map(\.user.id)).sorted() where isHere(user) {
                receive(.account(user), of: partition)
            }
            for device in users.allDevices { device.user.onCore { $0.reviewWatched(by: device, where: isHere) } }
            watchers.readAgain(watchers.watch.watchedUsers.filter(isHere))
            if partition == 0 { receive(.team, of: partition) }
        }
    }

    private func devices(of user: UserID) -> [Device] { users.connected(user)?.onCore { $0.devices } ?? [] }
}
