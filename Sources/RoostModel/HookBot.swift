/// The bot account that an incoming webhook posts as.
package enum HookBot {
    package static let usernamePrefix = "hook:"

    package static func isOne(username: String, isBot: Bool) -> Bool { isBot && username.hasPrefix(usernamePrefix) }
}
