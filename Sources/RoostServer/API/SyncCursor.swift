internal import RoostModel
internal import RoostProtocol

/// Where a sync resumes: for each partition, the time up to which the client has everything, plus the position in the
/// partition being read. Encoded as a version byte and LEB128 numbers, and encrypted with `SealedText`.
struct SyncCursor: Sendable, Equatable {
    private static let version: UInt8 = 2

    struct Step: Sendable, Equatable {
        var partition: PartitionID
        var through: Int64
        var place: SyncRequest.Place
    }

    /// Microseconds since 1970.
    private(set) var covered: [Int64]
    private(set) var step: Step?

    /// The beginning.
    init(partitions: Int) { covered = Array(repeating: 0, count: partitions) }

    subscript(partition: PartitionID) -> Int64 {
        covered.indices.contains(Int(partition.value)) ? covered[Int(partition.value)] : 0
    }

    /// Advances the cursor by a partition's reply.
    mutating func take(_ reply: SyncReply, of partition: PartitionID) {
        guard covered.indices.contains(Int(partition.value)) else { return }
        step = reply.next.map { Step(partition: partition, through: reply.through, place: $0) }
        if step == nil { covered[Int(partition.value)] = max(covered[Int(partition.value)], reply.through) }
    }

    /// Nil unless `bytes` produced this for the same number of partitions.
    init?(_ bytes: [UInt8], partitions: Int) {
        guard bytes.first == Self.version, let numbers = Self.numbers(bytes.dropFirst()),
            numbers.count == partitions || numbers.count == partitions + 5
        else { return nil }
        covered = numbers.prefix(partitions).map { Int64(clamping: $0) }
        let rest = Array(numbers.dropFirst(partitions))
        guard !rest.isEmpty else { return }
        guard rest[0] < partitions else { return nil }
        step = Step(
            partition: PartitionID(UInt16(rest[0])), through: Int64(clamping: rest[1]),
            place: SyncRequest.Place(
                conversation: ConversationID(UUID128(high: rest[2], low: rest[3])), seq: rest[4]))
    }

    var bytes: [UInt8] {
        var numbers = covered.map { UInt64(max(0, $0)) }
        if let step {
            let id = step.place.conversation.uuid
            numbers += [UInt64(step.partition.value), UInt64(max(0, step.through)), id.high, id.low, step.place.seq]
        }
        var bytes = [Self.version]
        for var rest in numbers {
            while rest >= 0x80 {
                bytes.append(UInt8(truncatingIfNeeded: rest) | 0x80)
                rest >>= 7
            }
            bytes.append(UInt8(rest))
        }
        return bytes
    }

    private static func numbers(_ bytes: some Sequence<UInt8>) -> [UInt64]? {
        var numbers: [UInt64] = []
        var number: UInt64 = 0
        var shift: UInt64 = 0
        for byte in bytes {
            // The tenth byte has one bit left.
            guard shift < 63 || shift == 63 && byte <= 1 else { return nil }
            number |= UInt64(byte & 0x7f) << shift
            shift += 7
            guard byte & 0x80 == 0 else { continue }
            numbers.append(number)
            (number, shift) = (0, 0)
        }
        return shift == 0 ? numbers : nil
    }
}
