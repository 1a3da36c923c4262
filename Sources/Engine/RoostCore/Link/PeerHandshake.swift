/// The state machine for one end of a lane's handshake. It emits nothing after `ready` or `end`.
package struct PeerHandshake: Sendable {
    package enum Step: Sendable, Equatable {
        case say([HandshakeFrame])
        /// For the operator's log.
        case warn(String)
        /// The handshake is complete. Further bytes belong to the link.
        case ready(HandshakeHello)
        /// A request to join, which the node decides. `answer` follows, without a deadline.
        case takeIn(JoinHello)
        /// A node that this one dials says where it listens now.
        case found(HandshakeHello)
        /// An authenticated node of another cluster with the same name was refused.
        case metOtherCluster(HandshakeHello)
        /// The node that was asked does not know this one, so it cannot dial it either.
        case unknownThere
        /// An authenticated member reports that this node was removed from the cluster.
        case removed
        /// The connection is to be closed.
        case end(String)
    }

    /// What the node knows at the moment.
    package struct Knowledge {
        package var rules: LinkRules
        /// The nodes that should dial this one do not know where it is.
        package var hasMoved: Bool
        package var latestEpoch: (HandshakeHello) -> Epoch?

        package init(rules: LinkRules, hasMoved: Bool, latestEpoch: @escaping (HandshakeHello) -> Epoch?) {
            (self.rules, self.hasMoved, self.latestEpoch) = (rules, hasMoved, latestEpoch)
        }
    }

    private enum Phase: Sendable {
        /// We said hello, and the other end's is due.
        case dialled(NodeID, PeerLane)
        /// The other end's hello is due.
        case accepted
        /// Hellos are exchanged. The other end still has to prove the secret.
        case proving(HandshakeHello)
        /// We refuse, and authenticate the refusal.
        case refusing(HandshakeRefusal)
        /// We were refused, and wait for proof that the refusal is genuine.
        case refused(HandshakeRefusal)
        /// A blank node wants to be taken in; its proof is due.
        case joining(JoinHello)
        /// The node decides on it.
        case takingIn(JoinHello)
        case over
    }

    /// Nil if this end was dialled.
    package let dialledNode: NodeID?
    /// This is only a membership query to a node that should dial us. It creates no link.
    private let looks: Bool
    /// The query says where this node listens, because the other end did not know it the last time.
    private let introduces: Bool
    private var phase: Phase
    /// Where the cluster has a secret.
    private var exchange: SecretExchange?
    /// Whose certificate the other end has shown; nil without TLS.
    private var certified: [String]?
    /// The refusal for a node that should wait to be dialled, or is of another cluster. Sent once it is authenticated.
    private var misdirected: HandshakeRefusal?

    package init(accepting exchange: SecretExchange?) {
        self.exchange = exchange
        dialledNode = nil
        (looks, introduces) = (false, false)
        phase = .accepted
    }

    package init(
        dialling node: NodeID, lane: PeerLane, looks: Bool, introduces: Bool = false, _ exchange: SecretExchange?
    ) {
        self.exchange = exchange
        (self.looks, self.introduces) = (looks, introduces)
        dialledNode = node
        phase = .dialled(node, lane)
    }

    // MARK: What happens

    /// Starts the handshake on a connection without TLS. The dialling end speaks first.
    package mutating func begin(_ known: Knowledge?) -> [Step] {
        guard case .dialled(_, let lane) = phase else { return [] }
        guard let hello = hello(lane, known) else { return goingDown() }
        exchange?.ownWord = .hello(hello)
        return [.say([.hello(hello)] + (exchange.map { [.challenge($0.challenge)] } ?? []))]
    }

    /// TLS has shaken hands.
    /// - Parameter names: of the other end's certificate.
    package mutating func begin(certified names: [String], _ known: Knowledge?) -> [Step] {
        if let dialledNode, !names.contains(dialledNode.name) {
            return distrust("the certificate there belongs to \(names.joined(separator: ", ")), not to \(dialledNode)")
        }
        certified = names
        return begin(known)
    }

    /// The other end's certificate cannot be read, or is another node's.
    package mutating func distrust(_ reason: String) -> [Step] {
        [.warn("connection closed: \(reason)")] + end(reason)
    }

    /// - Parameter challenged: the next frame is there already, and is a challenge.
    package mutating func received(_ frame: HandshakeFrame, challenged: Bool, _ known: Knowledge?) -> [Step] {
        switch (phase, frame) {
        case (.over, _): []
        case (.accepted, .hello(let hello)): judge(hello, .accepted, challenged, known)
        case (.accepted, .join(let hello)): begin(joining: hello, challenged, known)
        case (.dialled(let node, let lane), .accept(let hello)):
            hello.lane == lane
                ? judge(hello, .dialled(node), challenged, known) : end("the other end answered for another lane")
        case (.proving, .challenge(let bytes)), (.joining, .challenge(let bytes)), (.refusing, .challenge(let bytes)),
            (.refused, .challenge(let bytes)):
            self.challenged(bytes, known)
        case (.proving(let hello), .proof(let bytes)): proved(hello, bytes)
        case (.joining(let hello), .proof(let bytes)): proved(hello, bytes, known)
        case (.refused(let refusal), .proof(let bytes)):
            exchange?.accepts(bytes) == true ? wasRemoved(refusal) : tookTooLong()
        case (.dialled, .refuse(let refusal)) where refusal.code == .removedNode: heardOfRemoval(refusal)
        case (.dialled, .refuse(let refusal)) where refusal.code == .unknownNode && looks && !introduces:
            [.unknownThere] + end("refused: \(refusal.text)")
        case (_, .refuse(let refusal)):
            // This refusal is the normal answer to a membership query.
            (refusal.code == .wrongDirection ? [] : [.warn("the other end refused the link: \(refusal.explanation)")])
                + end("refused: \(refusal.explanation)")
        default: end("handshake messages out of order")
        }
    }

    package mutating func tookTooLong() -> [Step] {
        switch phase {
        case .over, .takingIn: []
        case .proving where dialledNode != nil:
            end("the other end did not prove the cluster secret: see security.cluster_secret_file")
        case .proving, .joining:
            refuse(
                .secret, "this cluster has a secret, and this node did not prove it: see security.cluster_secret_file")
        case .refusing(let refusal): refuse(refusal.code, refusal.text)
        case .refused: end("refused by a peer that did not prove the cluster secret")
        case .dialled, .accepted: end("no handshake in time")
        }
    }

    /// What the node has decided after `takeIn`: `joined`, or a refusal.
    package mutating func answer(_ frame: HandshakeFrame) -> [Step] {
        guard case .takingIn = phase else { return [] }
        if case .refuse(let refusal) = frame { return refuse(refusal.code, refusal.text) }
        return [.say([frame])] + end("taken in")
    }

    // MARK: A link

    private mutating func judge(
        _ hello: HandshakeHello, _ role: LinkRules.Role, _ challenged: Bool, _ known: Knowledge?
    ) -> [Step] {
        let decision =
            known.map { $0.rules.decide(hello, role: role, latestEpoch: $0.latestEpoch(hello)) }
            ?? .refuse(HandshakeRefusal(code: .malformed, text: Self.isGoingDown))
        let answering = role == .accepted
        switch decision {
        case .refuse(let refusal) where refusal.code == .removedNode && answering && exchange != nil:
            // Trust the hello only after the proof. Its challenge comes next.
            exchange?.theirWord = .hello(hello)
            exchange?.ownWord = .refuse(refusal)
            phase = .refusing(refusal)
            return []
        case .refuse(let refusal)
        where refusal.code == .otherFounding || refusal.code == .wrongDirection && answering && !hello.address.isEmpty:
            guard isCertified(hello.node) else { return notCertified(hello.node) }
            misdirected = refusal
            guard exchange != nil else { return redirect(hello, refusal) }
            exchange?.theirWord = .hello(hello)
            phase = .proving(hello)
            return []
        case .refuse(let refusal) where refusal.code == .unknownNode && hello.clusterID != .zero:
            // It calls again at once, with its address.
            return refuse(refusal, warning: nil)
        case .refuse(let refusal) where refusal.code == .ownID && !isCertified(hello.node):
            return notCertified(hello.node)
        case .refuse(let refusal):
            return refuse(refusal, warning: "refused a link from \(hello.node): \(refusal.text)")
        case .accept:
            guard isCertified(hello.node) else { return notCertified(hello.node) }
            guard exchange == nil else {
                exchange?.theirWord = .hello(hello)
                phase = .proving(hello)
                return []
            }
            guard answering else { return ready(hello) }
            if challenged { return refuse(.secret, Self.noSecret) }
            guard let own = self.hello(hello.lane, known) else { return goingDown() }
            return [.say([.accept(own)])] + ready(hello)
        }
    }

    private mutating func ready(_ hello: HandshakeHello) -> [Step] {
        phase = .over
        return [.ready(hello)]
    }

    /// Refuses an authenticated node. One that has moved is dialled where it is now.
    private mutating func redirect(_ hello: HandshakeHello, _ refusal: HandshakeRefusal) -> [Step] {
        [refusal.code == .otherFounding ? .metOtherCluster(hello) : .found(hello)]
            + refuse(refusal, warning: "refused a link from \(hello.node): \(refusal.text)")
    }

    /// Believes a removal only from an authenticated node that we dialled.
    private mutating func heardOfRemoval(_ refusal: HandshakeRefusal) -> [Step] {
        guard exchange != nil else { return wasRemoved(refusal) }
        exchange?.theirWord = .refuse(refusal)
        phase = .refused(refusal)
        return []
    }

    private mutating func wasRemoved(_ refusal: HandshakeRefusal) -> [Step] {
        [.warn("the other end refused the link: \(refusal.text)"), .removed] + end("refused: \(refusal.text)")
    }

    // MARK: The secret

    private mutating func challenged(_ bytes: [UInt8], _ known: Knowledge?) -> [Step] {
        guard exchange != nil else { return refuse(.secret, Self.noSecret) }
        guard exchange?.theirChallenge == nil else { return end("handshake messages out of order") }
        exchange?.theirChallenge = bytes
        switch phase {
        // The dialling end waits for the proof that follows.
        case .proving(let hello) where dialledNode == nil:
            guard let own = self.hello(hello.lane, known) else { return goingDown() }
            exchange?.ownWord = .accept(own)
            return prove(after: [.accept(own)])
        case .joining: return prove(after: [])
        case .refusing(let refusal):
            return [.warn("refused a link: \(refusal.text)")] + prove(after: [.refuse(refusal)])
                + end("refused by this node: \(refusal.text)")
        default: return []
        }
    }

    private func prove(after first: [HandshakeFrame]) -> [Step] {
        guard let exchange, let proof = exchange.proof else { return [] }
        return [.say(first + [.challenge(exchange.challenge), .proof(proof)])]
    }

    private mutating func proved(_ hello: HandshakeHello, _ bytes: [UInt8]) -> [Step] {
        guard let exchange, exchange.accepts(bytes) else {
            return refuse(.secret, "\(hello.node) has another cluster secret, or none")
        }
        let own: [Step] = dialledNode == nil ? [] : exchange.proof.map { [.say([.proof($0)])] } ?? []
        if let misdirected { return own + redirect(hello, misdirected) }
        // For a membership query, a refusal follows.
        return own + (looks ? [] : ready(hello))
    }

    // MARK: Joining

    private mutating func begin(joining hello: JoinHello, _ challenged: Bool, _ known: Knowledge?) -> [Step] {
        guard isCertified(hello.member.node) else { return notCertified(hello.member.node) }
        guard exchange == nil else {
            exchange?.theirWord = .join(hello)
            phase = .joining(hello)
            return []
        }
        // Then the certificate is the proof.
        guard certified != nil else {
            return refuse(
                .secret,
                "this node has no cluster secret, so no node can join through it: see security.cluster_secret_file"
            )
        }
        return challenged ? refuse(.secret, Self.noSecret) : takeIn(hello, known)
    }

    private mutating func proved(_ hello: JoinHello, _ bytes: [UInt8], _ known: Knowledge?) -> [Step] {
        guard let exchange, exchange.accepts(bytes) else {
            return refuse(.secret, "\(hello.member.node) has another cluster secret")
        }
        return takeIn(hello, known)
    }

    private mutating func takeIn(_ hello: JoinHello, _ known: Knowledge?) -> [Step] {
        guard let known else { return goingDown() }
        if let refusal = known.rules.decide(hello) { return refuse(refusal.code, refusal.text) }
        phase = .takingIn(hello)
        return [.takeIn(hello)]
    }

    // MARK: Parts

    private static let noSecret = "this node has no cluster secret: see security.cluster_secret_file"
    private static let isGoingDown = "this node is shutting down"

    /// A membership query includes our address only if the other end needs it.
    private func hello(_ lane: PeerLane, _ known: Knowledge?) -> HandshakeHello? {
        guard let known else { return nil }
        var hello = known.rules.hello(lane: lane)
        if looks, !known.hasMoved, !introduces { hello.address = "" }
        return hello
    }

    /// Always true without TLS.
    private func isCertified(_ node: NodeID) -> Bool { certified?.contains(node.name) ?? true }

    private mutating func notCertified(_ node: NodeID) -> [Step] {
        refuse(.certificate, "the certificate is not \(node)'s")
    }

    private mutating func refuse(_ code: HandshakeRefusal.Code, _ text: String) -> [Step] {
        refuse(HandshakeRefusal(code: code, text: text), warning: "refused a connection: \(text)")
    }

    private mutating func refuse(_ refusal: HandshakeRefusal, warning: String?) -> [Step] {
        // Dialling in the wrong direction is not worth a warning.
        let warned = refusal.code == .wrongDirection ? nil : warning
        return (warned.map { [.warn($0)] } ?? []) + [.say([.refuse(refusal)])]
            + end("refused by this node: \(refusal.text)")
    }

    private mutating func goingDown() -> [Step] { end(Self.isGoingDown) }

    private mutating func end(_ reason: String) -> [Step] {
        phase = .over
        return [.end(reason)]
    }
}
