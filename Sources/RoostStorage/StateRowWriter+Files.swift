import GRDB
import NIOCore
import RoostModel
import RoostProtocol

extension StateRowWriter {
    func write(_ record: FileRecord, _ partition: PartitionID) throws {
        var statement = try BoundStatement(db, CheckedTable.files.insert)
        statement.reset(.files)
        try statement.bind(Int64(partition.value))
        try statement.bind(record.id.uuid)
        try statement.bind(record.encoded)
        try statement.bindChecksum()
        try statement.run()
    }

    func forget(_ file: FileID, _ partition: PartitionID) throws {
        var statement = try BoundStatement(db, "DELETE FROM files WHERE partition = ? AND id = ?")
        statement.reset()
        try statement.bind(Int64(partition.value))
        try statement.bind(file.uuid)
        try statement.run()
    }
}
