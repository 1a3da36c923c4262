import RoostCore
import RoostModel

@testable import RoostChat

extension PartitionState {
    var pendingMessageCount: Int { pending.count }

    /// False for a user who is not here.
    func permits(_ token: TokenStamp, of user: UserID, on device: DeviceID?) -> Bool {
        account(user)?.revocations.permits(token, on: device) ?? false
    }

    /// Of anybody, sorted by user, then device.
    func cursors(of conversation: ConversationID) -> [CursorAdvance] {
        let users = position(of: conversation).map { conversations[$0].cursors.slots.map(\.user) } ?? []
        return cursors(of: conversation, users.sortedOnce)
    }
}
