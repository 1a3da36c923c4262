import NIOCore
internal import RoostChat
internal import RoostCore
import RoostModel

extension StateRowWriter {
    func write(_ setup: PushSetup, _ partition: PartitionID) throws {
        try db.insert(.pushSetup, partition, setup.key, Int64(setup.isOn ? 1 : 0))
    }

    mutating func write(_ mark: PushMark, _ partition: PartitionID) throws {
        let key = try known(mark.target.conversation, partition).key
        var statement = try BoundStatement(db, CheckedTable.pushMarks.insert)
        statement.reset(.pushMarks)
        try statement.bind(key)
        try statement.bind(mark.target.user.uuid)
        try statement.bind(mark.target.device.text)
        for seq in [mark.settled, mark.shown, mark.cleared] { try statement.bind(bits: seq) }
        try statement.bindChecksum()
        try statement.run()
    }
}
