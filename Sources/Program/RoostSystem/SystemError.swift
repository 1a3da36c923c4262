internal import Foundation

package enum SystemError {
    /// Returns an errno as part of a sentence, such as "connection refused".
    package static func words(_ code: CInt) -> String {
        let text = String(cString: strerror(code))
        return text.prefix(1).lowercased() + text.dropFirst()
    }
}
