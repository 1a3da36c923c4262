public import RoostCore
internal import RoostModel

// These enums of the model are encoded by their raw values in the log and in frames between nodes.

extension AccountRole: WireTag {}
extension ConversationType: WireTag {}
extension MemberRole: WireTag {}
extension NotifyLevel: WireTag {}
extension MembershipAction: WireTag {}
extension Rejection: WireTag {}
