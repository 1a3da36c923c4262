import GRDB
import NIOCore
internal import RoostChat
internal import RoostCore
import RoostModel

extension StateRowWriter {
    func write(_ record: FileRecord, _ partition: PartitionID) throws {
        try db.insert(.files, partition, record.id, record.encoded)
    }

    func forget(_ file: FileID, _ partition: PartitionID) throws {
        try db.run("DELETE FROM files WHERE partition = ? AND id = ?", partition, file)
    }
}
