internal import CZip
internal import NIOCore

extension ByteBuffer {
    /// Decompresses a gzip file. Its last four bytes give the decompressed size (RFC 1952).
    func gunzipped(maxBytes: Int) throws(RoostError) -> [UInt8] {
        let size = getInteger(at: writerIndex - 4, endianness: .little, as: UInt32.self) ?? 0
        // With one spare byte, zlib reaches the checksum before the output buffer is full.
        let room = Swift.min(Int(clamping: size), maxBytes) + 1
        var isWhole: Int32 = 0
        let bytes = [UInt8](unsafeUninitializedCapacity: room) { target, count in
            count = withUnsafeReadableBytes { web_gunzip($0.baseAddress, $0.count, target.baseAddress, room, &isWhole) }
        }
        guard isWhole != 0, bytes.count <= maxBytes else {
            throw RoostError(.protocol, "the compressed response is damaged, or larger than \(maxBytes) bytes")
        }
        return bytes
    }
}
