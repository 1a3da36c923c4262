internal import Foundation

/// Checks the local paths that commands are given. Linux accepts nearly any text as a folder's name, so a path that was
/// meant to name another machine, a service or a variable would silently lead to the wrong place.
package enum LocalPath {
    /// Throws a usage error if the path looks like a mistake. A name that follows `./` is taken literally and is not
    /// checked.
    package static func check(_ path: String?, for option: String) throws(NodeRunError) {
        guard let path else { return }
        guard !path.allSatisfy(\.isWhitespace) else { throw NodeRunError(.usage, "\(option) must not be empty") }
        let names = path.split(separator: "/", omittingEmptySubsequences: false)
        if let mistake = mistake(inFirst: names[0], of: path) { throw refusal(path, for: option, mistake) }
        for index in names.indices.dropFirst() where names[index - 1] != "." {
            guard let mistake = mistake(inLater: names[index], isBeforeSlashes: path.contains("\(names[index])//"))
            else { continue }
            let literal = (names[..<index] + ["."] + names[index...]).joined(separator: "/")
            throw refusal(path, for: option, mistake, literal: literal)
        }
    }

    /// Returns the usage error that explains a mistake in a path.
    /// - Parameter literal: how to write the path if it is meant literally.
    package static func refusal(_ path: String, for option: String, _ mistake: String, literal: String? = nil)
        -> NodeRunError
    {
        let meant = literal ?? (path.hasPrefix("//") ? String(path.dropFirst()) : "./" + path)
        let hint = path.contains("://") ? "" : ". For a local path of that name, write \(meant)"
        return NodeRunError(.usage, "\(option) \(withoutSecrets(path)): \(mistake)\(hint)")
    }

    /// Hides the user, the password and the query of a URL, because they may contain a secret or a signature.
    static func withoutSecrets(_ path: String) -> String {
        path.contains("://") ? path.replacing(/:\/\/.*@/, with: "://…@").replacing(/\?.*/, with: "?…") : path
    }

    private static let elsewhere = "mount it, or use a local directory and copy that"
    private static let variable = "a variable in it was not expanded: write its value"

    private static func mistake(inFirst name: Substring, of path: String) -> String? {
        if name.lowercased() == "file:" { return "write the path without file://" }
        if name.contains("\\") || name.wholeMatch(of: /[A-Za-z]:/) != nil {
            return "this is a path of Windows: name a directory of this machine, with / between its parts"
        }
        if hasVariable(name) { return variable }
        let time = /[0-9]{4}-?[0-9]{2}-?[0-9]{2}[T_ -][0-9]{2}(:[0-9]{2}){1,2}([+-][0-9]{2}:[0-9]{2})?/
        if name.replacing(time, with: "").contains(":") || isShare(path) {
            return "this names another machine or a service: \(elsewhere)"
        }
        if name.hasPrefix("~"), name != "~" { return "~ was not expanded: write the whole path" }
        if path == "-" { return "standard input and output cannot be used here" }
        return nil
    }

    private static func mistake(inLater name: Substring, isBeforeSlashes: Bool) -> String? {
        if name.hasSuffix(":"), isBeforeSlashes { return "there is a URL inside this path" }
        return hasVariable(name) ? variable : nil
    }

    /// Returns whether the name contains `$NAME`, `${NAME}`, `$(command)`, a command in backticks, or `%NAME%`.
    private static func hasVariable(_ name: Substring) -> Bool {
        name.contains(/\$[A-Za-z_{(]|`|%[A-Za-z_]{3,}%/)
    }

    /// Returns whether the path names a network share, as in `//server/share`. If its first folder exists locally, the
    /// first slash is taken to be merely doubled.
    private static func isShare(_ path: String) -> Bool {
        guard path.hasPrefix("//"), let first = path.split(separator: "/").first else { return false }
        return !FileManager.default.fileExists(atPath: "/\(first)")
    }
}
