internal import RoostHTTPClient
internal import RoostProtocol

/// A value in `cluster.json`, with the path of keys that leads to it. The value points into the file's text, and must
/// not outlive that text.
package struct ConfigValue {
    let path: String
    let json: JSONNode
    let references: ConfigReferences

    package func failure(_ reason: String) -> ConfigError { ConfigError(path: path, reason: reason) }

    private func mismatch(_ wanted: String) -> ConfigError {
        let reason = "must be \(wanted), not \(json.kind.rawValue)"
        return ConfigError(path: path.isEmpty ? "cluster.json" : path, reason: reason)
    }

    package func section() throws(ConfigError) -> ConfigSection {
        guard let members = json.members else { throw mismatch("an object") }
        return ConfigSection(path: path, references, members.map { ($0.name.unquoted, $0.value) })
    }

    package var elements: [ConfigValue]? {
        json.elements { $0 }?.enumerated().map { ConfigValue(path: "\(path)[\($0)]", json: $1, references: references) }
    }

    func array() throws(ConfigError) -> [ConfigValue] {
        guard let elements else { throw mismatch("an array") }
        return elements
    }

    package func bool() throws(ConfigError) -> Bool {
        guard let flag = json.bool else { throw failure("must be true or false") }
        return flag
    }

    package func integer(in range: ClosedRange<Int>) throws(ConfigError) -> Int {
        guard let text = json.number else { throw mismatch("a number") }
        guard let number = Int(text) else { throw failure("must be a whole number") }
        guard range.contains(number) else {
            throw failure("\(number) is not within \(range.lowerBound) to \(range.upperBound)")
        }
        return number
    }

    // MARK: Strings

    /// Returns the string with its `${NAME}` and `${file:PATH}` references replaced, or nil if the value is not a
    /// string.
    /// - Parameter isSecret: whether the value is a secret. A path or URL is then refused, because it probably says
    ///   where the secret is kept and is not the secret itself.
    func text(isSecret: Bool = false) throws(ConfigError) -> String? {
        try json.string.map { text throws(ConfigError) in try references.resolve(text, isSecret: isSecret, at: path) }
    }

    /// Returns the strings of a value that is one string or an array of strings. Returns nil for any other value.
    package func texts(isSecret: Bool = false) throws(ConfigError) -> [String]? {
        let texts = try (elements ?? [self]).map { value throws(ConfigError) in try value.text(isSecret: isSecret) }
        return texts.contains(nil) ? nil : texts.compactMap { $0 }
    }

    package func string(isSecret: Bool = false) throws(ConfigError) -> String {
        guard let text = try text(isSecret: isSecret) else { throw mismatch("a string") }
        return text
    }

    package func string(_ rule: String, isSecret: Bool = false, _ isRight: (String) -> Bool) throws(ConfigError)
        -> String
    {
        let text = try string(isSecret: isSecret)
        guard isRight(text) else { throw failure(rule) }
        return text
    }

    package func strings(_ rule: String, _ isRight: (String) -> Bool) throws(ConfigError) -> [String] {
        try array().map { value throws(ConfigError) in
            guard let text = try value.text(), isRight(text) else { throw value.failure(rule) }
            return text
        }
    }

    /// Returns true if the value is the string `one`, and false if it is `other`. Throws for any other value.
    package func equals(_ one: String, or other: String) throws(ConfigError) -> Bool {
        try string("must be \"\(one)\" or \"\(other)\"") { $0 == one || $0 == other } == one
    }

    package func name() throws(ConfigError) -> String { try string(ConfigFile.nameRule, ConfigFile.isName) }

    func host() throws(ConfigError) -> String {
        guard let host = ConfigFile.host(from: try string()) else { throw failure(ConfigFile.hostRule) }
        return host
    }

    /// Returns the value as a URL, of which only the form is checked. The IP address behind its host name can change,
    /// so that is checked with each request.
    package func url() throws(ConfigError) -> String {
        let url = try string()
        guard HTTPURL(url) != nil else { throw failure(HTTPURL.rule) }
        return url
    }

    package func absolutePath() throws(ConfigError) -> String {
        references.absolute(try string("must be a path") { !$0.isEmpty && !$0.utf8.contains(0) })
    }
}
