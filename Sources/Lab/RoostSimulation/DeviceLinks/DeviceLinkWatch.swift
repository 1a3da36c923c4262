import RoostChat
import RoostCore
import RoostModel
import RoostNode

/// Checks the linking of a new device to an account by a code. Several devices race to claim one code at different
/// nodes. The user's laptop approves the winner, which then tries several times at once to exchange its ticket for a
/// token. Finally the laptop is removed together with the devices that it has linked.
///
/// The class is `@unchecked Sendable` because only the simulation's one thread touches it.
final class DeviceLinkWatch: StoryWatch, @unchecked Sendable {
    static let rules = [
        PlantedRule("link-code-claimed-twice", .linkCodeClaimedTwice, .mixed, "one device claims a link code"),
        PlantedRule("link-ticket-kept", .linkTicketKept, .mixed, "a link's ticket yields one token"),
    ]

    static func isPart(of seed: UInt64) -> Bool { seed > 8 && seed % 8 == 4 }
    static func switchOn(in configuration: inout ClusterConfig) {}

    private static let username = "link-owner"
    private static let laptop = DeviceID(validated: "laptop")
    private static let rivals = 3
    /// The time that every command of this checker carries. It lies decades before the timestamps of the log's entries.
    /// So the check fails if the server decides a link's expiry by those timestamps, but not if faults delay the
    /// commands.
    private static let time: Int64 = 1_000_000

    let cluster: SimulationCluster
    var generator: SeededGenerator
    var pending = 0
    private let history: HistoryWatch
    private let user = UserID(foldedUsername: DeviceLinkWatch.username)
    private var hasBegun = false
    private var refusedClaims = 0
    private var acceptedClaims = 0
    private var tokens = 0

    init(_ workload: Workload, seed: UInt64) {
        cluster = workload.cluster
        history = workload.history
        // The seed is altered so that this checker generates other ids than the other checkers do.
        generator = SeededGenerator(seed: seed ^ 0x6c69_6e6b)
    }

    func act() {
        guard !hasBegun else { return }
        hasBegun = true
        let registration = RegisterDeviceCommand(user: user, device: Self.laptop, startAt: 0)
        apply([.account(named: Self.username), Command(registration)]) { $0.makeCode() }
    }

    func heal() {}

    func missing(of _: [SimulationDevice]) -> [Breach] {
        guard pending == 0 else { return [Breach(.available, "the calls that link a device do not end")] }
        guard refusedClaims == Self.rivals else { return [] }
        return [Breach(.deviceLink, "no device could claim a link code")]
    }

    private func makeCode() {
        let account = AccountRecord(user: user, username: Self.username, passwordHash: "", role: .user, createdAt: 0)
        let token = makeToken()
        // Each attempt creates a new code, as each request to the HTTP route does.
        func creation() -> Command {
            let id = InviteID(.version4(using: &generator))
            let link = DeviceLink(id, for: account, by: token, on: Self.laptop, at: Self.time)
            return Command(DeviceLinkCommand(id, .create(link), at: Self.time))
        }
        insist(creation()) { watch, command, _ in
            guard case .other(let made as DeviceLinkCommand) = command, case .create(let link) = made.step else {
                return
            }
            for rival in 0..<Self.rivals { watch.claim(link, as: rival, approvedBy: token) }
        }
    }

    private func claim(_ link: DeviceLink, as rival: Int, approvedBy token: TokenStamp) {
        let claim = DeviceLink.Claim(
            ticket: InviteID(.version4(using: &generator)), device: DeviceID(validated: "phone-\(rival)"),
            deviceName: "phone", digits: 42)
        insist(Self.command(.claim(claim), of: link)) { watch, _, result in
            guard result == .done else { return watch.refusedClaims += 1 }
            watch.acceptedClaims += 1
            guard watch.acceptedClaims == 1 else {
                return watch.history.broke(.deviceLink, "two devices have claimed one link code")
            }
            var approved = link
            let approval = DeviceLink.Approval(token: token, device: Self.laptop, role: .user, isRenewable: true)
            approved.claim = claim
            approved.approval = approval
            let registration = RegisterLinkedDeviceCommand(of: approved, token: watch.makeToken(), at: Self.time)
            watch.apply([Self.command(.approve(approval), of: link), Command(registration)]) { watch in
                for _ in 0..<Self.rivals { watch.collect(link, with: claim.ticket) }
                watch.removeBothDevices()
            }
        }
    }

    /// Tries to exchange the ticket for a token, and checks that at most one attempt succeeds. The result of the
    /// successful attempt may be lost, so seeing no success is fine.
    private func collect(_ link: DeviceLink, with ticket: InviteID) {
        insist(Self.command(.collect(ticket: ticket), of: link)) { watch, _, result in
            if result == .done { watch.tokens += 1 }
            if watch.tokens > 1 { watch.history.broke(.deviceLink, "a link's ticket has yielded two tokens") }
        }
    }

    private func removeBothDevices() {
        let read = DevicesRead(of: user)
        apply([Command(RemoveWithLinkedDevicesCommand(of: user, Self.laptop, keeping: nil))]) { watch in
            watch.ask { node -> [DeviceRecord]? in
                try? await node.read(read).get()
            } then: { watch, devices in
                guard devices.contains(where: { $0.device != Self.laptop }) else { return }
                watch.history.broke(.deviceLink, "a linked device has outlived its removal")
            }
        }
    }

    private func makeToken() -> TokenStamp {
        TokenStamp(id: .version4(using: &generator), generation: 0, expires: 1 << 40)
    }

    private static func command(_ step: DeviceLinkCommand.Step, of link: DeviceLink) -> Command {
        Command(DeviceLinkCommand(link.id, step, at: time))
    }
}

extension Promise {
    /// A link code admits one device, and that device's ticket yields one token. The linked device is removed together
    /// with the device that linked it.
    static let deviceLink = Self(rawValue: "device-link")
}
