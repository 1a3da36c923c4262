internal import RoostNode

/// The section `push`.
enum PushKeys {
    static func read(_ section: inout ConfigSection, _ push: inout PushConfig) throws(ConfigError) {
        push.allowsPrivate = try section.optionalBool("allow_private") ?? push.allowsPrivate
        push.contact = try section.optionalString("contact") ?? push.contact
        guard push.contact.hasPrefix("mailto:") || push.contact.hasPrefix("https://") else {
            throw section.failure("contact", "must start with mailto: or https://")
        }
    }
}
