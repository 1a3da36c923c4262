internal import NIOHTTP1
internal import RoostChat
internal import RoostCore
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode

extension NodeService {
    /// Returns a device link, which is a new device's pending sign-in by a code. Returns nil if the link is unknown or
    /// has expired.
    func liveDeviceLink(_ id: InviteID) async throws -> DeviceLink? {
        guard let link = try await ask(DeviceLinkRead(id)), link.isLive(at: wall()) else { return nil }
        return link
    }

    /// Moves the link to its next state, such as claimed or approved.
    /// - Throws: 404 if the link has ended, or another request has already taken this step.
    func advance(_ link: DeviceLink, by step: DeviceLinkCommand.Step) async throws {
        try await apply(DeviceLinkCommand(link.id, step, at: wall()), explaining: [.unknownInvite: .unknownDeviceLink])
    }
}

extension DeviceLink.Claim {
    var shownDigits: String { "\(digits / 10)\(digits % 10)" }
}

extension Problem {
    static let unknownDeviceLink = Problem(
        .notFound, "unknown_link", "the code is wrong, used, refused or expired: make a new one on the signed-in device"
    )
}
