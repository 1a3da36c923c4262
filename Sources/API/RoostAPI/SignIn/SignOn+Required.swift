package import RoostChat
package import RoostHTTPServer

extension SignOn {
    /// Checks that a token which depends on a single sign-on has a valid one. A linked device's token can be such a
    /// token, and so can an agent's.
    /// - Parameter time: the current time, in microseconds since 1970.
    /// - Returns: the sign-on that backs the token, or nil if the token needs none.
    /// - Throws: 403 `sign_on_required`.
    @discardableResult
    package func require(for origin: TokenOrigin, by revocations: TokenRevocations, at time: Int64) throws(Problem)
        -> TokenStamp?
    {
        guard origin == .signOn else { return nil }
        guard let valid = validToken(by: revocations, at: time) else { throw .signOnRequired }
        return valid
    }
}
