import NIOCore
import OrderedCollections
internal import RoostChat
internal import RoostCore
import RoostModel
import RoostProtocol

extension Node {
    /// Sends the signal to the conversation's leader. Drops it if there is no leader.
    func signal(_ signal: ClientSignal, from user: UserID) {
        let partition = PartitionID(of: signal.conversation.uuid, count: partitionCount)
        guard let leader = leader(of: partition) else { return }
        send(signal: .signals([UserSignal(signal, from: user)]), to: leader)
    }

    func received(_ signals: [UserSignal]) {
        for item in signals {
            let partition = PartitionID(of: item.signal.conversation.uuid, count: partitionCount)
            partitions[partition]?.onCore { $0.signal(item.signal, from: item.user) }
        }
    }

    func received(_ news: [SessionNews]) {
        for news in news {
            for slot in news.slots { sessions[slot]?.session.onCore { $0.tell(news) } }
        }
    }

    /// Signals are dropped first when a link is congested.
    func send(signal frame: PeerFrame, to node: NodeID) {
        guard context.transport.queuedBytes(to: node) < configuration.limits.maxLinkQueueBytes / 16 else { return }
        send(stream: frame, to: node)
    }
}
