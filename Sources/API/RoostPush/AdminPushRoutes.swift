internal import NIOCore
internal import RoostAPI
internal import RoostChat
internal import RoostCore
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostProtocol
internal import RoostSystem

/// Routes that tell an operator why a device did or did not get a push. They combine the rules that decide whether a
/// push is due with the attempts that each node remembers.
struct AdminPushRoutes: FeaturePart {
    /// How long each node has to report its attempts. A node that takes longer is left out.
    private static let nodeMilliseconds = 1_000

    let services: Services

    func add(to table: RouteTable) {
        table.get("/admin/users/:id/push", .admin) { try await user($0.id("id")) }
        table.get("/admin/messages/:id/push", .admin) { try await message($0.id("id"), $0) }
    }

    private func user(_ user: UserID) async throws -> Response {
        guard let devices = try await node.ask(DevicesRead(of: user)) else { throw Problem(.unknownUser) }
        let subscribed = try await recipients(among: [user]).flatMap(\.devices)
        let attempts = try await attempts(PushAttemptsRead(of: [user], in: nil, seq: 0))
        return .object {
            $0.objects("devices", devices) { json, record in
                let subscription = subscribed.first { $0.id == record.device }?.subscription
                let last = attempts.last { $0.target.device == record.device }
                json.field("device_id", record.device.text)
                json.field("provider", subscription.map { "\($0.provider)" })
                json.field("sandbox", subscription?.provider == .apns && subscription?.isSandbox == true)
                json.write(last, explanation: last?.explanation)
            }
        }
    }

    /// Explains the pushes for one message. Lists the readers' devices that have a push subscription, and those whose
    /// subscription ended because the push service rejected a push.
    private func message(_ id: MessageID, _ request: Request) async throws -> Response {
        let among = try request.ids("user_id", UserID.self, atMost: 1_000)
        let location = try await node.locate(id, among: among).0
        var recipients = try await recipients(among: location.readers)
        for index in recipients.indices {
            recipients[index].blocked.removeAll { $0 != location.sender }
            for place in recipients[index].devices.indices { recipients[index].devices[place].subscription.token = "" }
        }
        let conversation = location.conversation
        let seq = location.seq
        let exemptions = try await node.ask(PushExemptionsRead(in: conversation, seq: seq, for: recipients))
        let read = PushAttemptsRead(of: location.readers, in: conversation, seq: seq)
        let attempts = Dictionary(grouping: try await attempts(read), by: \.target.user)

        var rows: [(user: UserID, device: DeviceID, attempt: PushAttempt?, explanation: String)] = []
        let devices = recipients.flatMap { recipient in recipient.devices.map { (recipient.user, $0.id) } }
        for ((user, device), exemption) in zip(devices, exemptions) {
            let own = attempts[user]?.filter { $0.target.device == device } ?? []
            let attempt = own.last(where: read.isAboutMessage).flatMap {
                $0.outcome == .failed && exemption != nil ? nil : $0
            }
            let outage = own.last.flatMap {
                $0.outcome == .failed ? "waits, as the last push failed: \($0.reason)" : nil
            }
            let owed = outage ?? "due after 1.5 s, or 30 s while the user is busy on another device"
            rows.append((user, device, attempt, attempt?.explanation ?? exemption.map { "not owed: \($0)" } ?? owed))
        }
        for attempt in location.readers.flatMap({ attempts[$0] ?? [] }).reversed() where attempt.outcome == .rejected {
            let user = attempt.target.user
            let device = attempt.target.device
            if rows.contains(where: { $0.user == user && $0.device == device }) { continue }
            rows.append((user, device, attempt, attempt.explanation))
        }
        return .object {
            $0.objects("devices", rows) { json, row in
                json.field("user_id", row.user.description)
                json.field("device_id", row.device.text)
                json.write(row.attempt, explanation: row.explanation)
            }
        }
    }

    private func recipients(among users: [UserID]) async throws -> [PushRecipient] {
        try await node.byPartition(users, of: \.uuid) { try await node.ask(PushRecipientsRead(among: $0), of: $1) }
    }

    /// Collects the push attempts that all nodes remember, oldest first.
    private func attempts(_ read: PushAttemptsRead) async throws -> [PushAttempt] {
        let results = try await concurrently(await node.presentNodes()) { other in
            await node.within(milliseconds: Self.nodeMilliseconds) { await node.read(read.request, at: other) }
        }
        return results.flatMap { (try? read.result($0).get()) ?? [] }.sorted { $0.at < $1.at }
    }
}

extension PushSubscription {
    fileprivate var isSandbox: Bool { APNsRegistration(stored: keys).isSandbox }
}

extension PushAttempt {
    fileprivate var explanation: String {
        switch outcome {
        case .sent: "taken by the push service"
        case .rejected: "the subscription has ended: \(reason)"
        case .dropped: "given up: \(reason)"
        case .failed: "tried again later: \(reason)"
        }
    }
}

extension JSONText {
    fileprivate mutating func write(_ attempt: PushAttempt?, explanation: String?) {
        field("outcome", attempt.map { "\($0.outcome)" })
        field("at", microseconds: attempt?.at)
        field("explanation", explanation)
    }
}
