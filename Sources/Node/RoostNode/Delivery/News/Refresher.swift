import NIOCore
import RoostChat
import RoostCore
import RoostModel
import RoostProtocol

/// Looks up the current profiles and receipts for sessions on this node whose clients have outdated copies. Sessions
/// that need the same profile or the same conversation's receipts share one read.
final class Refresher: NodeFeature {
    /// The nanoseconds after which a lookup is given up, so that it does not hold up the sessions' other lookups.
    private static let timeout: UInt64 = 1_000_000_000

    let life: NodeLife
    private let leaders: LeaderCalls
    private var rounds = Rounds<ShownPart, [Device]>(nobody: [])

    init(_ parts: FeatureParts) {
        life = parts.life
        leaders = parts.leaders
    }

    static func of(_ node: isolated Node) -> Refresher { node.features.refresher }

    var metrics: [MetricsView.Family] { [] }
    func duties(seeds: inout SeededGenerator) -> [any AnyAssignment] { [] }
    func stop() { rounds.removeAll() }

    /// Adds a device to the next lookup of `part`. The device's `refreshed` method is called with the outcome.
    func add(_ device: Device, to part: ShownPart) {
        if rounds.join(part, { $0.append(device) }) { schedule(after: 0) { $0.beginRound(part) } }
    }

    private func beginRound(_ part: ShownPart) {
        guard let devices = rounds.begin(part) else { return }
        let viewers = Set(devices.map(\.user.id)).sorted()
        let done = callback { (refresher, result: Result<[ViewedFrame], Rejection>) in
            let frames = result.map { Dictionary($0.flatMap { frame in frame.viewers.map { ($0, frame) } }) { $1 } }
            for device in devices {
                device.onCore { device in device.refreshed(part, frames.map { device.text(of: $0, as: part) }) }
            }
            refresher.beginRound(part)
        }
        let deadline = now + Self.timeout
        switch part {
        case .receipts(let id): leaders.ask(ReceiptFramesRead(of: id, for: viewers), deadline: deadline, done)
        case .profile(let user):
            // `AccountRead` is used because, unlike `PeopleRead`, it proves that the responding node is still the
            // leader.
            leaders.ask(AccountRead(user), deadline: deadline) { [context] result in
                let person = result.map { $0.map { Person($0).current(at: context.clusterTime) } }
                done(person.map { $0.map { [ViewedFrame(UserFrame($0).text, for: viewers)] } ?? [] })
            }
        case .conversation, .members, .team: done(.success([]))
        }
    }
}

extension Device {
    fileprivate func text(of frames: [UserID: ViewedFrame], as part: ShownPart) -> ByteBuffer? {
        guard let frame = frames[user.id], !frame.needsFocus || activity.focus.map(ShownPart.receipts) == part else {
            return nil
        }
        return frame.text
    }
}
