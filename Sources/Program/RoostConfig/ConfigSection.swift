internal import RoostProtocol

/// An object of the file. Keys are taken one by one; what is left at `finish()` is unknown.
package final class ConfigSection {
    package let path: String
    private let references: ConfigReferences
    private var members: [(key: String, json: JSONNode)]

    init(path: String, _ references: ConfigReferences, _ members: [(String, JSONNode)]) {
        self.path = path
        self.references = references
        self.members = members
    }

    /// Those that have not been taken.
    package var keys: [String] { members.map(\.key) }

    private func path(of key: String) -> String { path.isEmpty ? key : "\(path).\(key)" }
    package func failure(_ key: String, _ reason: String) -> ConfigError {
        ConfigError(path: path(of: key), reason: reason)
    }

    package func take(_ key: String) -> ConfigValue? {
        guard let index = members.firstIndex(where: { $0.key == key }) else { return nil }
        return ConfigValue(path: path(of: key), json: members.remove(at: index).json, references: references)
    }

    package func require(_ key: String) throws(ConfigError) -> ConfigValue {
        guard let value = take(key) else { throw failure(key, "is missing") }
        return value
    }

    /// Reads a part that may hold secrets. A command that only calls nodes does without it if they cannot be had here.
    package func confidential<Part>(_ key: String, _ read: (ConfigValue) throws(ConfigError) -> Part)
        throws(ConfigError)
        -> Part?
    {
        do { return try take(key).map(read) } catch {
            guard error.isUnresolved, references.reader == .caller else { throw error }
            return nil
        }
    }

    /// For a section whose other keys are all numbers.
    package func finish<Settings>(reading knobs: [ConfigKnob<Settings>], into settings: inout Settings)
        throws(ConfigError)
    {
        for knob in knobs {
            if let number = try take(knob.key)?.integer(in: knob.range) { settings[keyPath: knob.property] = number }
        }
        try finish()
    }

    /// Every key must have been taken by now.
    package func finish() throws(ConfigError) {
        if let left = members.first { throw failure(left.key, "unknown key") }
    }
}
