#if os(Linux)
internal import COpenSSL
#else
internal import CryptoKit
#endif

/// Returns the SHA-1 digest of the bytes. It uses the system's library, because with swift-crypto every other module
/// would have to wait for BoringSSL to be compiled.
package func sha1(_ bytes: [UInt8]) -> [UInt8] {
    #if os(Linux)
    var digest: [UInt8] = Array(repeating: 0, count: Int(SHA_DIGEST_LENGTH))
    roost_SHA1(bytes, bytes.count, &digest)
    return digest
    #else
    return Array(Insecure.SHA1.hash(data: bytes))
    #endif
}
