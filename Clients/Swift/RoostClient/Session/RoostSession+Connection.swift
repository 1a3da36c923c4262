internal import NIOCore
internal import RoostModel
internal import RoostProtocol

/// Opens the session's WebSocket, and reports what happens on it to the session's state machine.
extension RoostSession {
    func dial(_ server: ServerAddress) {
        doubted = Set(machine.inbox.waitingConversations)
        if let token, let fault = RoostError.invalidToken(token.token) {
            // No node would get the token, so the session ends as it does after a node's final refusal.
            let problem = #"{"code":"\#(fault.code)","detail":"\#(fault.detail)"}"#
            feed(.dialFailed(.refused(status: 400, body: problem, retryAfterSeconds: nil)))
            return
        }
        connection = open(server)
        if connection == nil { feed(.dialFailed(.refused(status: 401, body: "", retryAfterSeconds: nil))) }
    }

    /// Begins to connect to a node. Returns nil if the session has no token.
    func open(_ server: ServerAddress) -> SessionConnection? {
        guard let token else { return nil }
        // The feature `state` makes nodes send a new copy of whatever changes. Only a consumer that stores messages and
        // conversations, and so reads the `journal`, has a use for those copies, and asks for an overview.
        let features = "changes,signals,streams,polls,buttons" + (journal == nil ? "" : ",state,overview")
        let seen: String = machine.newestSeen.map { "&seen=\($0.query)" } ?? ""
        let query =
            "device_id=\(device)&start=\(machine.start.query)\(seen)&features=\(features)"
            + (machine.options.isLean ? ",lean" : "") + (machine.options.backlog.map { "&backlog=\($0)" } ?? "")
        let target = "/api/ws/\(token.userID)?\(query)"
        // A cluster may allow 2 MiB of content. A message that did not fit into `maxMessage` would end every session.
        let request = DialRequest(
            server: server, tls: client.tls, target: target, protocols: "roost.v1, \(token.token)",
            maxMessage: 4 * 1_048_576, timeout: dialTimeout)
        let connection = SessionConnection(session: self)
        // The dial starts in a later task, because it may fail at once, and the caller must have stored the connection
        // by then.
        eventLoop.execute { [eventLoop] in
            WebSocketDialer.dial(request, on: eventLoop, delegate: connection).whenComplete { result in
                self.assumeIsolated { $0.dialled(connection, result) }
            }
        }
        return connection
    }

    private func dialled(_ connection: SessionConnection, _ result: Result<any Channel, any Error>) {
        let isSpare = spare === connection
        guard isSpare || self.connection === connection else {
            // The session has abandoned this connection while it was being dialled.
            if case .success(let channel) = result { channel.close(promise: nil) }
            return
        }
        switch result {
        case .success(let channel):
            connection.channel = channel
            feed(isSpare ? .spareConnected : .connected)
            connection.deliverEarly()
        case .failure where isSpare:
            spare = nil
            feed(.spareFailed)
        case .failure(let error):
            self.connection = nil
            if case .refused(401, let body, _)? = error as? DialError, let token {
                journal?.noteEnd(of: token.token, in: ByteBuffer(string: body))
            }
            feed(.dialFailed(error as? DialError ?? .unreachable("\(error)")))
        }
    }

    func received(_ frames: [ByteBuffer], from connection: SessionConnection) {
        guard self.connection === connection else { return }
        let time = now
        var actions: [ConnectionMachine.Action] = []
        machine.receive(.heard, now: time, into: &actions)
        for frame in frames {
            frameObserver?(frame)
            let restores = machine.restores
            let events = ConnectionMachine.Event.all(in: frame)
            if connection.takeOverview(frame, as: events.last) { continue }
            if case .received(.welcome(let welcome))? = events.last { learn(welcome.nodes, own: welcome.nodeURL) }
            for event in events { machine.receive(event, now: time, into: &actions) }
            // After the `welcome` of a node that is too old, none of its frames may reach the store.
            if machine.isStopped { break }
            guard journal != nil else { continue }
            if restores != machine.restores { journal?.forgetSeqs() }
            journal?.add(frame, events, watched: machine.watched, token: token?.token)
            // The actions are performed after each frame, so that results and notices keep their order among the frames
            // in the journal.
            perform(actions)
            actions = []
        }
        perform(actions)
        guard journal?.isFull == true else { return }
        connection.abandon(code: 1000, reason: "")
        closed(connection, code: nil, reason: "the consumer is too far behind")
    }

    func closed(_ connection: SessionConnection, code: UInt16?, reason: String) {
        guard self.connection === connection else { return }
        self.connection = nil
        feed(.closed(code: code, reason: reason))
    }
}
