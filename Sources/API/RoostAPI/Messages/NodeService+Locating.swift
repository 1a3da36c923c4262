package import RoostChat
package import RoostCore
internal import RoostHTTPServer
package import RoostModel
internal import RoostNode

extension NodeService {
    /// Finds a message by its id, in all partitions. If several messages have the id, the oldest is returned.
    /// Otherwise, anybody could hide a message by reusing its id.
    package func locate(_ id: MessageID, among users: [UserID]) async throws -> (MessageLocation, PartitionID) {
        var refusal: Rejection?
        var found: (location: MessageLocation, partition: PartitionID)?
        for (number, result) in await readAll(MessageRead(id, among: users)).enumerated() {
            switch result {
            case .success(let location?):
                if let found, found.location.sentAt <= location.sentAt { continue }
                found = (location, PartitionID(UInt16(number)))
            case .success(nil): break
            case .failure(let rejection): refusal = rejection
            }
        }
        guard let found else { throw Problem(refusal ?? .unknownMessage) }
        return found
    }
}
