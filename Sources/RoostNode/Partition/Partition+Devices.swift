internal import RoostChat
internal import RoostCore
import RoostModel
import RoostStorage

extension Node {
    func isOnline(_ user: UserID, _ device: DeviceID) -> Bool {
        presence.sessions(of: user).contains { $0.entry.device == device }
    }
}
