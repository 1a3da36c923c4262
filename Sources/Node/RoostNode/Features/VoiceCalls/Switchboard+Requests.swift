import NIOCore
import RoostChat
internal import RoostCore
import RoostModel
import RoostProtocol

/// Handles the frames that clients send about voice and video calls. In this file, "call" means such a voice call. The
/// client gets the call's state or an error in return for each frame, except for a signal, which is only passed on to
/// the other device.
extension Switchboard {
    func handle(_ request: ClientCall, from device: Device) {
        guard device.takesCalls else {
            return device.refuse(call: request.id, .notAllowed, "open the session with features=calls")
        }
        if let wait = frames.take(device.session, now: now) {
            return device.refuse(call: request.id, "a session may send 10 frames about calls a second", for: wait)
        }
        switch request.kind {
        case .start(let id, let name, let isVideo): start(id, to: name, isVideo: isVideo, from: device)
        case .answer(let key, let id): act(.answer, on: key, answerID: id, from: device)
        case .decline(let key, let isBusy): act(isBusy ? .declineAsBusy : .decline, on: key, from: device)
        case .end(let key, let hasFailed):
            act(hasFailed ? .fail : .hangUp, on: key, from: device)
        case .alive(let key, let isConnecting): confirm(key, to: device, isConnected: !isConnecting)
        case .signal(let key, let data): relay(data, in: key, from: device)
        }
    }

    private func start(_ id: MessageID, to name: String, isVideo: Bool, from device: Device) {
        let caller = device.party
        guard let callee = UserID(name) ?? context.userID(name) else {
            return device.refuse(call: id, .unknownUser, "to_user: this is not a valid username")
        }
        guard callee != caller.user else {
            return device.refuse(call: id, .invalidField, "to_user: you cannot call yourself")
        }
        if let wait = starts.take(caller.user, now: now) {
            return device.refuse(call: id, "a user may start 10 calls a minute", for: wait)
        }
        let key = VoiceCall.Key(id, in: ConversationID(direct: caller.user, callee))
        let start: @Sendable (Bool) -> Void = callback { board, isQuiet in
            let isBusy = board.known.calls(of: callee, now: board.now).contains {
                $0.key.conversation != key.conversation
            }
            var command = StartCallCommand(key, from: caller, to: callee, isVideo: isVideo, isCalleeBusy: isBusy)
            command.isCalleeQuiet = isQuiet
            board.propose(Command(command), about: key, from: device)
        }
        let ring: @Sendable () -> Void = callback { board in
            board.parts.leaders.ask(QuietRead(of: [callee])) {
                guard case .success(let found) = $0 else { return device.refuse(call: id, for: .unavailable) }
                start(found.contains(where: \.isQuiet))
            }
        }
        let viewer = device.onCore { $0.viewer }
        Contacts(life: life, leaders: parts.leaders, replicas: parts.replicas).knock(viewer, at: callee) {
            switch $0 {
            case .welcome: ring()
            case .refused: device.refuse(call: id, .notAllowed, "to_user: they do not accept calls from you")
            case .stranger: device.refuse(call: id, .notAllowed, "to_user: \(Reception.strangerRule)")
            case .blocked: device.refuse(call: id, for: .blocked)
            case .unknownUser: device.refuse(call: id, for: .unknownUser)
            case .unavailable: device.refuse(call: id, for: .unavailable)
            }
        }
    }

    private func act(_ action: VoiceCall.Action, on key: VoiceCall.Key, answerID: MessageID? = nil, from device: Device)
    {
        propose(Command(ActOnCallCommand(action, key, by: device.party, answerID: answerID)), about: key, from: device)
    }

    private func propose(_ command: Command, about key: VoiceCall.Key, from device: Device) {
        let answered: @Sendable (CallOutcome) -> Void = callback { board, outcome in
            if case .rejected(let rejection) = outcome.result, rejection != .ended {
                return device.refuse(call: key.id, for: rejection)
            }
            board.lookUp(key, for: device) { device.refuse(call: key.id, for: .unavailable) }
        }
        parts.leaders.call(.propose(command), answered)
    }

    /// Handles a device's periodic `call.alive` frame, and sends it the call's state. The device counts as alive even
    /// while the call's partition has no leader.
    private func confirm(_ key: VoiceCall.Key, to device: Device, isConnected: Bool) {
        if let call = known[key] { noteAlive(device.party, in: call, isConnected: isConnected) }
        guard let call = known.trusted(key, now: now), call.audience.contains(device.request.user) else {
            return lookUp(key, for: device) {}
        }
        device.onCore { $0.write(CallStateFrame(call)) }
    }

    /// Asks the partition's leader for the call's state, and sends that to the device.
    private func lookUp(_ key: VoiceCall.Key, for device: Device, failed: @escaping @Sendable () -> Void) {
        let answered: @Sendable (Result<VoiceCall?, Rejection>) -> Void = callback { board, result in
            guard case .success(let found) = result else { return failed() }
            if let found {
                board.take(CallNews(found))
                board.noteAlive(device.party, in: found)
            } else if board.known[key]?.audience.contains(device.request.user) == true,
                board.known.trusted(key, now: board.now) == nil
            {
                board.known.remove(key)
            }
            // The leader's broadcast of a newer state may have overtaken this result. Prefer the node's copy, because a
            // session must never get an older state after a newer one.
            let call: VoiceCall? = found.map { board.known[$0.key] ?? $0 }
            device.onCore { $0.write(call.map { CallStateFrame($0) } ?? CallStateFrame(unknown: key)) }
        }
        parts.leaders.ask(VoiceCallRead(key, for: device.request.user), answered)
    }

    private func relay(_ data: ByteBuffer, in key: VoiceCall.Key, from device: Device) {
        // A node that has just started learns of the call within a few seconds.
        guard let call = known[key] else {
            return device.refuse(call: key.id, .unavailable, "id: this node knows no such call; ask with call.alive")
        }
        guard call.peer(of: device.party) != nil else {
            return device.refuse(call: key.id, .notAllowed, "id: this device is not in an active call with this id")
        }
        if let wait = device.onCore({ $0.chargePiece(of: data.readableBytes) }) {
            return device.onCore { $0.refuse(with: .tooFast(key.id, retryAfter: wait)) }
        }
        broadcast([CallNews(call, from: device.party, signal: data)])
    }
}

extension Device {
    fileprivate nonisolated func refuse(call id: MessageID, _ code: ErrorCode, _ detail: String) {
        onCore { $0.refuse(code, detail, id: id, retryAfter: code.retryable ? 1_000 : nil) }
    }

    /// Refuses a frame because of the rate limit that `limit` describes. The client may retry after `wait` nanoseconds.
    fileprivate nonisolated func refuse(call id: MessageID, _ limit: String, for wait: UInt64) {
        onCore { $0.refuse(.rateLimited, limit, id: id, retryAfter: UInt32(clamping: wait / 1_000_000 + 1)) }
    }

    fileprivate nonisolated func refuse(call id: MessageID, for rejection: Rejection) {
        switch rejection {
        case .conflict: refuse(call: id, .notAllowed, "to_user: you already have a call with this user; end it first")
        case .rateLimited: refuse(call: id, .rateLimited, "the server has too many calls just now")
        default: refuse(call: id, rejection.toldToDevice.code, rejection.toldToDevice.detail)
        }
    }
}
