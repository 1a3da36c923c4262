import NIOCore
package import RoostModel
package import RoostProtocol

/// Takes part in voice calls through a simulated device, as a client does: it tracks the state of each call, and
/// regularly tells the server that it is still there. In this file, "call" means a voice call.
///
/// The class is `@unchecked Sendable` because only the simulation's one thread touches it.
package final class SimulationPhone: @unchecked Sendable {
    /// What a `call` frame says. Only `key` and `state` are set for a call that the server does not know.
    package struct View: Equatable {
        package var key: VoiceCall.Key
        package var state: VoiceCall.State
        package var caller: VoiceCall.Party?
        package var callee: UserID?
        package var taker: DeviceID?
        package var answerID: MessageID?
        package var outcome: CallSummary.Outcome?
    }

    package let device: SimulationDevice
    /// All `call` frames, in the order of their arrival.
    package private(set) var frames: [View] = []
    /// The latest frame of each call, in the order in which the calls first appeared.
    package private(set) var calls: [View] = []
    package private(set) var signals: [(key: VoiceCall.Key, data: String)] = []
    private let executor: SimulationExecutor

    /// Attaches the phone to a device, which must not have connected yet.
    package init(_ device: SimulationDevice, in cluster: SimulationCluster) {
        self.device = device
        executor = cluster.executor
        device.features.append("calls")
        device.onUnknownFrame = { [weak self] text in
            try? JSONObject.read(text) { (json) throws(FrameError) in try self?.take(json) }
        }
        device.onCaughtUp = { [weak self] _ in self?.showAlive() }
        beat()
    }

    package var party: VoiceCall.Party { VoiceCall.Party(device.user, on: device.device) }
    /// The call that is ringing on this device, if any.
    package var ringing: View? { calls.last { $0.state == .ringing && $0.callee == device.user } }
    /// The call that this device has started or accepted, until that call ends.
    package var current: View? { calls.last { $0.state != .ended && isIn($0) } }
    /// The messages that record calls in a conversation, as far as the device has received them, oldest first.
    package var lines: [Message] {
        device.received.values.joined().filter { $0.details?.call != nil }.sorted { $0.sentAt < $1.sentAt }
    }

    package func isIn(_ call: View) -> Bool {
        call.caller == party || call.callee == device.user && call.taker == device.device
    }

    /// Sends a frame about a call. The frame is lost if the device is not connected.
    package func say(_ request: ClientCall.Kind) { device.session?.say(ClientCall(request)) }

    private func beat() {
        executor.schedule(after: 5_000_000_000) { [weak self] in
            self?.showAlive()
            self?.beat()
        }
    }

    private func showAlive() { for call in calls where call.state != .ended { say(.alive(call.key)) } }

    private func take(_ json: JSONObject) throws(FrameError) {
        let key = try VoiceCall.Key(json)
        if let data: ByteBuffer = try json.optional("data") { return signals.append((key, String(buffer: data))) }
        var view = View(key: key, state: VoiceCall.State(name: try json.required("state")) ?? .ended)
        if let caller: UserID = try json.optional("caller_id") {
            view.caller = VoiceCall.Party(caller, on: try json.required("caller_device_id"))
            view.callee = try json.required("callee_id")
            view.taker = json["callee_device_id"].flatMap(DeviceID.init(json:))
            view.answerID = json["answer_id"].flatMap(MessageID.init(json:))
            view.outcome = json["outcome"].flatMap(CallSummary.Outcome.init(json:))
        }
        frames.append(view)
        if let place = calls.firstIndex(where: { $0.key == key }) { calls[place] = view } else { calls.append(view) }
    }
}
