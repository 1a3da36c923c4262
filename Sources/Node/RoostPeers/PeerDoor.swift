internal import NIOCore
internal import NIOTLS

/// Guards the peer port, because TLS handshakes are expensive. The ClientHello's server name must be a word derived
/// from the cluster's CA. Other connections never reach TLS.
enum PeerDoor {
    static func open(_ channel: any Channel, _ links: PeerLinks) throws {
        let pipeline = channel.pipeline.syncOperations
        let lane = PeerLaneHandler(accepting: links)
        if let tls = links.tls {
            let names = SNIHandler { result in
                guard case .hostname(let name) = result, tls.admits(name) else {
                    lane.turnAway()
                    return channel.eventLoop.makeFailedFuture(ChannelError.inputClosed)
                }
                lane.letIn()
                return channel.eventLoop.makeCompletedFuture {
                    try pipeline.addHandler(tls.accepting(), position: .before(lane))
                }
            }
            try pipeline.addHandler(ByteToMessageHandler(names))
        }
        try pipeline.addHandler(lane)
    }
}

/// Unauthenticated connections. When it is full the oldest is evicted; an honest one finishes long before that.
struct WaitingRoom {
    let places: Int
    private var all: [PeerLaneHandler] = []

    init(places: Int) { self.places = places }

    var isEmpty: Bool { all.isEmpty }

    /// - Returns: the connection to close, if any.
    mutating func enter(_ lane: PeerLaneHandler) -> PeerLaneHandler? {
        all.append(lane)
        return all.count > places ? all.removeFirst() : nil
    }

    mutating func leave(_ lane: PeerLaneHandler) { all.removeAll { $0 === lane } }
}
