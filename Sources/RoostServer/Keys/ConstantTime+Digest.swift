internal import Crypto
internal import RoostModel

extension ConstantTime {
    /// Of a fixed length: comparing digests tells nothing of the length of a secret either.
    static func digest(_ text: String) -> [UInt8] {
        var hash = SHA256()
        Array(text.utf8).withUnsafeBytes { hash.update(bufferPointer: $0) }
        return Array(hash.finalize())
    }
}
