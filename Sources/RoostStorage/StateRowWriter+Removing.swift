import GRDB
internal import RoostChat
internal import RoostCore
import RoostModel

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

    func dropCursors(of devices: [UserID: [DeviceID]], _ partition: PartitionID) throws {
        for table in ["cursors", "push_marks"] {
            let sql = """
                DELETE FROM \(table) WHERE user = ?2 AND device = ?3 AND conversation IN (
                    SELECT k.key FROM memberships m CROSS JOIN conversation_keys k USING (partition, id)
                    WHERE m.partition = ?1 AND m.user = ?2)
                """
            for (user, own) in devices {
                for device in own { try db.run(sql, partition, user, device.text) }
            }
        }
    }
}
