internal import Foundation

/// Replaces `${NAME}` and `${file:PATH}` in the strings of `cluster.json`, so that the file need hold no secret.
struct ConfigReferences {
    let environment: [String: String]
    /// The directory against which relative paths are resolved.
    let directory: String
    let reader: ConfigFile.Reader

    private let reference = /(\$?)\$\{(\s*[\w.-]+\s*(?:[:?=](?:\$\{\w+\}|[^}])*)?)\}/
    /// Matches the placeholders of other tools, such as `$NAME` or `{{name}}`, which Roost does not fill in.
    private let placeholder = /\$[A-Z_][A-Z0-9_]*|\$\(.+\)|\$?\{\{.+\}\}|\$\w+\{.+\}|\{[\w.$\/-]+\}|%\w+%|<[\w -]+>/
    /// Matches a path or URL from which other tools would fetch a secret, such as `vault:…` or `/run/secrets/…`.
    private let secretsPlace = /\$?(env|file|vault):.+|[a-z+]{2,}:\/\/.+|\/(run|etc|var|mnt|opt|srv|home|secrets?)\/.+/

    private static let maxFileBytes = 65_536
    private static let forms = "write ${NAME} for an environment variable, or ${file:PATH} for a file"

    /// Parses the variables in an `EnvironmentFile` of systemd, which has one `NAME=value` on each line, with or
    /// without quotes.
    static func variables(in text: [UInt8]) -> [String: String] {
        var variables: [String: String] = [:]
        for line in String(decoding: text, as: UTF8.self).split(separator: "\n") {
            guard let (_, name, value) = line.wholeMatch(of: /\s*(\w+)\s*=\s*(.*?)\s*/)?.output else { continue }
            let inner = value.dropFirst().dropLast()
            let quote = value.count > 1 && value.first == value.last ? value.first : nil
            variables[String(name)] =
                switch quote {
                case "'"?: String(inner)
                case "\""?: String(inner).replacing(/\\(["\\`$])/) { $0.output.1 }
                default: String(value).replacing(/\\(.)/) { $0.output.1 }
                }
        }
        return variables
    }

    /// Returns the text with its references replaced.
    /// - Parameter path: the place of the value in `cluster.json`, for error messages.
    func resolve(_ text: String, isSecret: Bool, at path: String) throws(ConfigError) -> String {
        // An unfilled placeholder is refused, because taken literally it would be a secret that anybody can guess.
        guard text.wholeMatch(of: placeholder) == nil, !isSecret || text.wholeMatch(of: secretsPlace) == nil else {
            throw Self.failure("is a placeholder that nothing has filled in: \(Self.forms)", at: path)
        }
        return try expand(text[...], at: path)
    }

    func absolute(_ path: String) -> String {
        let base = URL(fileURLWithPath: directory, isDirectory: true)
        return URL(fileURLWithPath: path, relativeTo: base).standardizedFileURL.path
    }

    private static func failure(_ reason: String, at path: String) -> ConfigError {
        ConfigError(path: path, reason: reason, isUnresolved: true)
    }

    private func expand(_ text: Substring, at path: String) throws(ConfigError) -> String {
        var result = ""
        var rest = text
        while let match = rest.firstMatch(of: reference) {
            result += rest[..<match.range.lowerBound]
            result += match.1.isEmpty ? try content(of: match.2, at: path) : "${\(match.2)}"
            rest = rest[match.range.upperBound...]
        }
        guard !rest.hasPrefix("${") else { throw Self.failure("has an open ${: \(Self.forms)", at: path) }
        return result + rest
    }

    private func content(of reference: Substring, at path: String) throws(ConfigError) -> String {
        func failure(_ reason: String) -> ConfigError { Self.failure(reason, at: path) }
        let source: String
        let content: String
        if reference.hasPrefix("file:") {
            // The path may contain references itself, because systemd passes the directory of its credentials in a
            // variable.
            source = absolute(try expand(reference.dropFirst(5), at: path))
            do {
                content = String(decoding: try ConfigFile.read(source, atMost: Self.maxFileBytes), as: UTF8.self)
            } catch {
                throw failure("\(source) \(error.reason)")
            }
        } else {
            guard reference.wholeMatch(of: /[A-Za-z_][A-Za-z0-9_]*/) != nil else {
                throw failure("has a reference of an unknown form: \(Self.forms)")
            }
            source = "the environment variable \(reference)"
            guard let value = environment[String(reference)] else { throw failure("\(source) is not set") }
            content = value
        }
        let trimmed = content.trimmingCharacters(in: .newlines)
        guard !trimmed.isEmpty else { throw failure("\(source) is empty") }
        return trimmed
    }
}
