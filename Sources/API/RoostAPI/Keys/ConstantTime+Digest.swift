internal import Crypto
internal import RoostModel

extension ConstantTime {
    /// Returns the SHA-256 digest of a secret. All digests are equally long, so comparing digests also hides the
    /// secret's length.
    package static func digest(_ text: String) -> [UInt8] {
        var hash = SHA256()
        Array(text.utf8).withUnsafeBytes { hash.update(bufferPointer: $0) }
        return Array(hash.finalize())
    }
}
