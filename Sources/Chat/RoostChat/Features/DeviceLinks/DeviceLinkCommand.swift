package import NIOCore
package import RoostCore
internal import RoostModel

/// Advances a device link by one step. A device link is a code with which a signed-in device lets a new device into the
/// account. The new device claims the code and gets a ticket, which it exchanges for a token after an approval.
///
/// One partition's log decides each step, so a code and a ticket work only once in the whole cluster. A step that the
/// link does not allow is refused as `unknownInvite`, unless its case says otherwise.
package struct DeviceLinkCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package enum Step: Sendable, Equatable {
        /// Stores a new link. The step is refused as `limitExceeded` if the partition is full, and as `conflict` if the
        /// id is taken.
        case create(DeviceLink)
        case claim(DeviceLink.Claim)
        /// Approves the claim. The step is refused as `conflict` if there is no claim yet. Only the first approval
        /// counts.
        case approve(DeviceLink.Approval)
        /// Removes an approved link, whose token may then be handed out.
        case collect(ticket: InviteID)
        /// Removes a link, even an expired one.
        case end
    }

    package var id: InviteID
    package var step: Step
    /// The proposing node's wall clock, in microseconds since 1970.
    package var time: Int64

    package init(_ id: InviteID, _ step: Step, at time: Int64) {
        self.id = id
        self.step = step
        self.time = time
    }

    package static let tag = CommandTag(130, "deviceLink")
    package static var needsIdentity: Bool { true }
    package var home: HomePartition { .of(id) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.id, $0.step, $0.time) }, Self.init) }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        if case .create(let link) = step { return create(link, in: &state, into: &output) }
        guard var link = state.deviceLink(id), step == .end || link.isLive(at: time) else {
            return .rejected(.unknownInvite)
        }
        switch step {
        case .create: break
        case .claim(let claim):
            guard link.claim == nil || link.claim == claim || state.limits.planted.contains(.linkCodeClaimedTwice)
            else { return .rejected(.unknownInvite) }
            link.claim = claim
            state.resident[DeviceLink.self].write(link, into: &output)
        case .approve(let approval):
            guard link.claim != nil else { return .rejected(.conflict) }
            guard link.approval == nil else { return .done }
            link.approval = approval
            link.expiresAt = max(link.expiresAt, time &+ DeviceLink.collectionMicroseconds)
            state.resident[DeviceLink.self].write(link, into: &output)
        case .collect(let ticket):
            guard link.claim?.ticket == ticket, link.approval != nil else { return .rejected(.unknownInvite) }
            if state.limits.planted.contains(.linkTicketKept) { return .done }
            state.resident[DeviceLink.self].delete(link, into: &output)
        case .end: state.resident[DeviceLink.self].delete(link, into: &output)
        }
        return .done
    }

    private func create(_ link: DeviceLink, in state: inout PartitionState, into output: inout ApplyOutput)
        -> CommandResult
    {
        guard link.id == id else { return .rejected(.invalid) }
        for expired in state.deviceLinks where !expired.isLive(at: time) {
            state.resident[DeviceLink.self].delete(expired, into: &output)
        }
        guard state.deviceLink(id) == nil else { return .rejected(.conflict) }
        let own = state.deviceLinks.filter { $0.user == link.user }
        if own.count >= DeviceLink.capacityPerUser, let oldest = own.min(by: { $0.expiresAt < $1.expiresAt }) {
            state.resident[DeviceLink.self].delete(oldest, into: &output)
        }
        guard state.deviceLinks.count < DeviceLink.capacity else { return .rejected(.limitExceeded) }
        state.resident[DeviceLink.self].write(link, into: &output)
        return .done
    }
}

extension DeviceLinkCommand.Step: WireValue {
    private enum Kind: UInt8, WireTag {
        case create = 1
        case claim = 2
        case approve = 3
        case collect = 4
        case end = 5
    }

    package func encode(into buffer: inout ByteBuffer) {
        switch self {
        case .create(let link): buffer.write(Kind.create, link)
        case .claim(let claim): buffer.write(Kind.claim, claim)
        case .approve(let approval): buffer.write(Kind.approve, approval)
        case .collect(let ticket): buffer.write(Kind.collect, ticket)
        case .end: buffer.write(Kind.end)
        }
    }

    package init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        switch try buffer.readTag("device link step", as: Kind.self) {
        case .create: self = try .create(buffer.read())
        case .claim: self = try .claim(buffer.read())
        case .approve: self = try .approve(buffer.read())
        case .collect: self = try .collect(ticket: buffer.read())
        case .end: self = .end
        }
    }
}
