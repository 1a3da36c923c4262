package import RoostCore
package import RoostModel

/// The state of a code with which a new device signs in to an account. A signed-in device makes the code, the new
/// device *claims* it, and a signed-in device approves the claim. The link is stored in the partition of its own id,
/// because the new device knows nothing but the code.
///
/// Times are microseconds since 1970, by the wall clock of the node that received the request. A log entry's timestamp
/// would not do, because it may be days ahead after a clock was wrong.
package struct DeviceLink: Sendable, Equatable, WireRecord, BinaryCodable {
    /// The most links that a partition holds. Further links are refused.
    static let capacity: Int = 1_000
    /// The most links of one user that a partition holds. Making another link removes the oldest.
    static let capacityPerUser: Int = 4
    static let lifetimeMicroseconds: Int64 = 120_000_000
    /// An approval leaves the new device at least this long to fetch its token.
    static let collectionMicroseconds: Int64 = 10_000_000
    /// How far ahead the clock that has set a deadline may be. Tokens are given the same tolerance.
    private static let maxSkewMicroseconds: Int64 = 300_000_000

    /// What the new device has said about itself when it claimed the code, and what it was given in return.
    package struct Claim: Sendable, Equatable, WireRecord {
        /// The hash of the ticket, which is the secret with which the new device fetches its token after the approval.
        package var ticket: InviteID
        package var device: DeviceID
        package var deviceName: String
        /// The number below 100 that both screens show.
        package var digits: UInt32

        package init(ticket: InviteID, device: DeviceID, deviceName: String, digits: UInt32) {
            self.ticket = ticket
            self.device = device
            self.deviceName = deviceName
            self.digits = digits
        }

        package static var fields: some WireFields<Self> {
            FieldList({ ($0.ticket, $0.device, $0.deviceName, $0.digits) }, Self.init)
        }
    }

    /// The token that has approved a claim, and the rights that the new token gets from it.
    package struct Approval: Sendable, Equatable, WireRecord {
        package var token: TokenStamp
        /// The approving device. It is nil if neither the token nor the request names a device.
        package var device: DeviceID?
        package var role: AccountRole
        /// Whether the approving token can be renewed. That of a single sign-on cannot, and the new token then works only
        /// while the user has a valid sign-on.
        package var isRenewable: Bool

        package init(token: TokenStamp, device: DeviceID?, role: AccountRole, isRenewable: Bool) {
            self.token = token
            self.device = device
            self.role = role
            self.isRenewable = isRenewable
        }

        package static var fields: some WireFields<Self> {
            FieldList({ ($0.token, $0.device, $0.role, $0.isRenewable) }, Self.init)
        }
    }

    /// The hash of the code.
    package var id: InviteID
    package var user: UserID
    /// The token that has made the code, and the device to which that token is restricted.
    package var makerToken: TokenStamp
    var makerDevice: DeviceID?
    /// The oldest generation of tokens that the account accepted when the code was made. If that changes, as when the
    /// user logs out everywhere, the link stops working.
    var floor: UInt64
    package var expiresAt: Int64
    package var claim: Claim?
    package var approval: Approval?

    package static var fields: some WireFields<Self> {
        FieldList(
            { ($0.id, $0.user, $0.makerToken, $0.makerDevice, $0.floor, $0.expiresAt, $0.claim, $0.approval) },
            Self.init(id:user:makerToken:makerDevice:floor:expiresAt:claim:approval:))
    }

    /// Returns whether the link has not expired. A deadline that lies too far ahead was set by a wrong clock, and
    /// counts as past.
    package func isLive(at time: Int64) -> Bool {
        time < expiresAt && expiresAt <= time &+ Self.lifetimeMicroseconds &+ Self.maxSkewMicroseconds
    }

    /// Returns whether the account still accepts the tokens that have made and approved the link. The account is in
    /// another partition, so each request checks this, and revoking a token need not find its links.
    package func isBacked(by account: AccountRecord, at time: Int64) -> Bool {
        let revocations = account.revocations
        guard !account.disabled, revocations.floor == floor, revocations.permits(makerToken, on: makerDevice) else {
            return false
        }
        guard let approval else { return true }
        return approval.token.expires > time / 1_000_000 && revocations.permits(approval.token, on: approval.device)
    }
}

extension DeviceLink {
    package init(_ id: InviteID, for account: AccountRecord, by token: TokenStamp, on device: DeviceID?, at time: Int64)
    {
        self.init(
            id: id, user: account.user, makerToken: token, makerDevice: device, floor: account.revocations.floor,
            expiresAt: time &+ Self.lifetimeMicroseconds, claim: nil, approval: nil)
    }
}

extension DeviceLink: SortedRow {
    package static let table = CheckedTable(81, "device_links", key: ["partition", "id"], values: ["link"])

    package var keyCells: [Cell] { [.id(id)] }
    package var valueCells: [Cell] { [.blob(encoded)] }

    package init(columns row: some StoredColumns) throws { self = try row.decoded(2) }

    package func precedes(_ other: Self) -> Bool { id < other.id }
}

extension PartitionState {
    /// The partition's links. Expired links stay among them until the next link is made in this partition.
    package var deviceLinks: [DeviceLink] { resident[DeviceLink.self].rows }

    func deviceLink(_ id: InviteID) -> DeviceLink? { resident[DeviceLink.self].row(id, by: \.id) }
}

/// Reads a link. It returns even an expired link, because the calling node judges expiry by its own clock.
package struct DeviceLinkRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var id: InviteID

    package init(_ id: InviteID) { self.id = id }

    static var tag: UInt8 { 85 }
    var home: HomePartition { .of(id) }
    package static var fields: some WireFields<Self> { FieldList({ $0.id }, Self.init) }

    package func answer(in replica: ReplicaView) -> ReadStep<DeviceLink?> { .answer(replica.state.deviceLink(id)) }
}
