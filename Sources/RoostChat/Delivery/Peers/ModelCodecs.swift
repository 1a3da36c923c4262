public import RoostCore
internal import RoostModel

extension AccountRole: WireTag {}
extension ConversationType: WireTag {}
extension MemberRole: WireTag {}
extension NotifyLevel: WireTag {}
extension MembershipAction: WireTag {}
extension Rejection: WireTag {}
