package import RoostCore

/// The credential from which a token was made, and with which it ends.
///
/// The origin is part of the token's id, so sessions, devices, link codes and agents' tokens know it without a field of
/// their own. It is in the four bits that give a UUID's version, and an API key's tag replaces the id's lower half.
package enum TokenOrigin: Sendable, Hashable {
    /// A login with a password, or a single sign-on.
    case login
    /// An issuer has signed the token itself.
    case issuer
    /// The product's back end has had the token made, with the API key that has this tag, if that is known.
    case minted(key: UInt64?)
    /// The token stands for an API key that acts for a user.
    case apiKey(UInt64?)
    /// The token of a linked device or an agent, which works only while its user has a valid single sign-on.
    case signOn

    init(of id: UUID128) {
        let key: UInt64? = id.low == 0 ? nil : id.low
        switch id.high >> 12 & 0xf {
        case 5: self = .issuer
        case 8: self = .minted(key: key)
        case 9: self = .apiKey(key)
        case 10: self = .signOn
        default: self = .login
        }
    }

    /// Returns the id of a new token of this origin.
    /// - Parameter random: a random UUID of version 4.
    package func id(from random: UUID128) -> UUID128 {
        func marked(_ version: UInt64, low: UInt64) -> UUID128 {
            UUID128(high: random.high & ~0xf000 | version << 12, low: low)
        }
        return switch self {
        case .login: random
        case .issuer: marked(5, low: random.low)
        case .minted(let key): marked(8, low: key ?? 0)
        case .apiKey(let key): marked(9, low: key ?? 0)
        case .signOn: marked(10, low: random.low)
        }
    }

    /// The origin of a token that is made from a token of this origin.
    package var inherited: TokenOrigin {
        switch self {
        case .issuer, .apiKey: .minted(key: key)
        case .login, .minted, .signOn: self
        }
    }

    /// The tag of the API key whose revocation ends the token.
    package var key: UInt64? {
        switch self {
        case .minted(let key), .apiKey(let key): key
        case .login, .issuer, .signOn: nil
        }
    }

    /// Whether the product's back end has given the token to a user, who may therefore be a customer.
    package var isFromBackEnd: Bool { if case .minted = self { true } else { self == .issuer } }

    /// Returns whether the token's API key, if it has one, is still among `keys`. What a key has minted outlasts the
    /// key's rotation, but what stands for the key itself does not.
    /// - Parameter time: the current time, in microseconds since 1970.
    package func isBacked(by keys: [APIKey], at time: Int64) -> Bool {
        guard let key else { return true }
        return keys.contains {
            $0.isValid(at: time) && ($0.tag == key || self == inherited && $0.replaced.contains(key))
        }
    }
}

extension TokenStamp {
    package var origin: TokenOrigin { TokenOrigin(of: id) }
}
