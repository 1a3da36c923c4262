import Foundation
import NIOCore
import RoostChat
import RoostCore
import RoostModel
import RoostStorage

/// A directory of its own for each test, removed at the end.
final class TemporaryDirectory {
    let path: String

    init() throws {
        path = FileManager.default.temporaryDirectory.appendingPathComponent("roost-\(UUID().uuidString)").path
        try FileManager.default.createDirectory(atPath: path, withIntermediateDirectories: true)
    }

    deinit { try? FileManager.default.removeItem(atPath: path) }

    func path(_ name: String) -> String { path + "/" + name }

    /// The numbers that stand, with five digits, after `mark` anywhere in its files.
    func numbers(after mark: String) throws -> Set<Int> {
        let mark = Data(mark.utf8)
        var numbers: Set<Int> = []
        for name in try FileManager.default.contentsOfDirectory(atPath: path) {
            // `Data` would copy the rest of the file for each search.
            let bytes = try NSData(contentsOfFile: path(name), options: [])
            var start = 0
            while let found = Range(bytes.range(of: mark, in: NSRange(start..<bytes.length))) {
                start = found.upperBound
                let digits = bytes.subdata(with: NSRange(start..<min(start + 5, bytes.length)))
                if let number = Int(String(decoding: digits, as: UTF8.self)) { numbers.insert(number) }
            }
        }
        return numbers
    }
}

/// Where a write-ahead log ends, in its file that goes on: after the last frame with the salt of the header.
func endOfLog(_ path: String) throws -> UInt64 {
    let bytes = try Data(contentsOf: URL(fileURLWithPath: path))
    let salt = bytes.dropFirst(16).prefix(8)
    var end = 32
    while salt.count == 8, salt.contains(where: { $0 != 0 }), bytes.dropFirst(end + 8).prefix(8) == salt {
        end += 24 + 4_096
    }
    return UInt64(end)
}

func user(_ n: UInt64) -> UserID { UserID(UUID128(high: 0xaaaa, low: n)) }
func conversation(_ n: UInt64) -> ConversationID { ConversationID(UUID128(high: 0xcccc, low: n)) }
func message(_ n: UInt64) -> MessageID { MessageID(UUID128(high: 0x1111, low: n)) }
func device(_ name: String) -> DeviceID { DeviceID(validated: name) }

func entry(_ index: UInt64, term: UInt64 = 1, _ text: String = "body") -> RaftEntry {
    RaftEntry(index: index, term: term, kind: .noop, payload: ByteBuffer(string: text))
}

func entry(
    _ index: UInt64, term: UInt64 = 1, stamp: Int64, call: CallIdentity? = nil, _ command: Command
) -> RaftEntry {
    var payload = ByteBuffer()
    StampedCommand(stamp: stamp, call: call, command: command).encode(into: &payload)
    return RaftEntry(index: index, term: term, kind: .command, payload: payload)
}

/// A log of one conversation or more, with the rows that stand for it.
struct MessageLog {
    var partition: PartitionID
    private(set) var lastIndex: UInt64 = 0
    private var seqs: [ConversationID: UInt64] = [:]

    init(_ partition: PartitionID = 1) { self.partition = partition }

    mutating func send(
        _ conversation: ConversationID, id: UInt64, from sender: UInt64 = 1, content: String = "\"hello\""
    ) -> (entry: RaftEntry, row: MessageRow) {
        lastIndex += 1
        seqs[conversation, default: 0] += 1
        let seq = seqs[conversation, default: 0]
        let send = SendCommand(
            conversation: conversation, peer: nil, sender: user(sender), device: device("phone"), id: message(id),
            type: "text", content: ByteBuffer(string: content),
            order: SendOrder(session: SessionID(7), run: 1, counter: seq, base: 1))
        let row = MessageRow(
            conversation: conversation, seq: seq, index: lastIndex, sentAt: Int64(lastIndex * 1000), id: message(id),
            sender: user(sender), contentHash: UInt64.max - lastIndex, number: seq)
        return (entry(lastIndex, stamp: Int64(lastIndex * 1000), .send(send)), row)
    }

    /// A write of `count` messages to one conversation, ids counting from `firstID`.
    mutating func write(
        _ conversation: ConversationID, count: Int, firstID: UInt64, content: String = "\"hello\""
    ) -> PartitionWrite {
        var write = PartitionWrite(partition: partition)
        for n in 0..<UInt64(count) {
            let (entry, row) = send(conversation, id: firstID + n, content: content)
            write.entries.append(entry)
            write.changes.append(.message(row))
        }
        write.appliedIndex = lastIndex
        write.lastStamp = Int64(lastIndex * 1000)
        return write
    }
}
