/// Recognises the bot accounts under which incoming webhooks post.
package enum HookBot {
    package static let usernamePrefix = "hook:"

    package static func isOne(username: String, isBot: Bool) -> Bool { isBot && username.hasPrefix(usernamePrefix) }
}
