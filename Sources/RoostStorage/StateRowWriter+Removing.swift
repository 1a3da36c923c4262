import GRDB
import RoostModel
import RoostProtocol

/// Deletes state rows.
extension StateRowWriter {

    func forget(_ call: UInt64, of caller: RaftPeer, _ partition: PartitionID) throws {
        try db.run(
            "DELETE FROM calls WHERE partition = ? AND node = ? AND store = ? AND id = ?", partition, caller.node.name,
            caller.store.value, call)
    }

    func remove(_ report: MessageReport, _ partition: PartitionID) throws {
        try db.run(
            "DELETE FROM reports WHERE partition = ? AND conversation = ? AND seq = ? AND reporter = ?", partition,
            report.conversation, report.seq, report.reporter)
    }

    mutating func dropCursor(
        of user: UserID, _ device: DeviceID, in conversation: ConversationID, _ partition: PartitionID
    ) throws {
        let key = try known(conversation, partition).key
        try db.run("DELETE FROM cursors WHERE conversation = ? AND user = ? AND device = ?", key, user, device.text)
    }
}
