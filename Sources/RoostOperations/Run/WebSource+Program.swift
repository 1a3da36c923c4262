internal import Foundation
package import RoostServer
internal import WebFiles

extension WebSource {
    /// The web pages and scripts that are built into the program. They are loaded in this module so that changing a
    /// page does not recompile the optimised modules.
    package static let program: WebSource = {
        var sources: [String: Data] = [:]
        for number in 0... {
            let file = web_file(number)
            guard let name = file.path, let bytes = file.bytes else { break }
            sources[String(cString: name)] = Data(
                bytesNoCopy: UnsafeMutableRawPointer(mutating: bytes), count: file.count, deallocator: .none)
        }
        return embedding(sources)
    }()
}
