import NIOCore
import RoostChat
internal import RoostCore
import RoostModel
import RoostProtocol

/// A node's work on voice and video calls. In this file, "call" means such a voice call.
///
/// The switchboard keeps a copy of all calls in the cluster, tells this node's sessions when one changes, and passes
/// signals between the two devices of a call. `Switchboard+Requests.swift` handles the frames that clients send.
final class Switchboard: NodeFeature {
    let life: NodeLife
    let parts: FeatureParts
    var known: KnownCalls = KnownCalls()
    var starts: BucketTable<UserID> = BucketTable(RateLimit(10, perSeconds: 60))
    var frames: BucketTable<SessionID> = BucketTable(RateLimit(perSecond: 10, atOnce: 100))
    private let notifier: UrgentNotifier
    /// The reports that a device in a call is still alive. They are sent to all nodes on the next tick.
    private var heartbeats: [CallNews] = []

    init(_ parts: FeatureParts, notifier: UrgentNotifier) {
        life = parts.life
        self.parts = parts
        self.notifier = notifier
    }

    static func of(_ node: isolated Node) -> Switchboard { node.features.switchboard }

    var metrics: [MetricsView.Family] { [] }
    func stop() { known = KnownCalls() }

    func tick(_ tick: UInt64) {
        if tick % 50 == 0 { known.prune(now: now) }
        if !heartbeats.isEmpty { broadcast(exchange(&heartbeats, with: [])) }
    }

    // MARK: As a leader

    func duties(seeds: inout SeededGenerator) -> [any AnyAssignment] {
        let run: @Sendable (VoiceCallDuty.Errand) -> Void = callback { $0.run($1) }
        return [Assignment(VoiceCallDuty()) { errand, _ in run(errand) }]
    }

    private func run(_ errand: VoiceCallDuty.Errand) {
        switch errand {
        case .announce(let calls): broadcast(calls.map { CallNews($0) })
        case .check(let calls):
            for call in calls {
                guard let timeOut = known.timeOut(of: call, now: now, time: parts.clock.time) else { continue }
                let failure = known.failure(of: call)
                parts.leaders.call(.propose(failure.map(Command.init) ?? Command(timeOut))) { _ in }
            }
        case .ring(let call): notifier.send(UrgentNotice(ringing: call, isWithdrawn: false))
        case .stopRinging(let call): notifier.send(UrgentNotice(ringing: call, isWithdrawn: true))
        }
    }

    // MARK: Between nodes

    /// Sends news of calls to all nodes, including this one.
    func broadcast(_ news: [CallNews]) {
        for node in parts.links.nodes { parts.links.send(signal: .voiceCalls(news), to: node) }
    }

    func noteAlive(_ party: VoiceCall.Party, in call: VoiceCall, isConnected: Bool = false) {
        guard call.state != .ended, call.parties.contains(party) else { return }
        var news = CallNews(call, from: party)
        news.isConnected = isConnected && call.state == .active
        heartbeats.append(news)
    }

    func take(_ news: CallNews) {
        let call = news.call
        if known.take(news, now: now) {
            for device in call.audience.flatMap(devices) { device.onCore { $0.write(CallStateFrame(call)) } }
        }
        guard let signal = news.signal, let party = news.party, let peer = known[call.key]?.peer(of: party) else {
            return
        }
        for device in devices(of: peer.user) where device.id == peer.device {
            device.onCore { if $0.socket?.isWritable == true { $0.write(CallSignalFrame(signal, in: call.key)) } }
        }
    }

    // MARK: Sessions

    func opened(_ device: Device) {
        guard device.takesCalls else { return }
        for call in known.calls(of: device.request.user, now: now) { device.onCore { $0.write(CallStateFrame(call)) } }
    }

    private func devices(of user: UserID) -> [Device] {
        let devices: [Device]? = life.node?.onCore { $0.users.connected(user)?.onCore { $0.devices } ?? [] }
        return devices?.filter(\.takesCalls) ?? []
    }
}

extension Device {
    nonisolated var takesCalls: Bool { request.features.contains(.calls) }
    nonisolated var party: VoiceCall.Party { VoiceCall.Party(request.user, on: request.device) }
}

extension UrgentNotice {
    /// Creates the push notification for a ringing call. Apps that do not support calls show it as an ordinary message.
    fileprivate init(ringing call: VoiceCall, isWithdrawn: Bool) {
        let text = call.isVideo ? "Incoming video call" : "Incoming voice call"
        let message = Message(
            id: call.key.id, conversation: call.key.conversation, seq: 0, sender: call.caller.user,
            originDevice: .server, type: CallSummary.type, content: JSONText { $0.value(text) }.bytes,
            sentAt: call.startedAt)
        let fields = JSONText.object {
            $0.field("id", call.key.id)
            $0.field("video", call.isVideo)
        }
        self.init(
            message: message, recipient: call.callee, name: "call", fields: fields,
            seconds: KnownCalls.ringingSeconds, isWithdrawn: isWithdrawn)
    }
}
