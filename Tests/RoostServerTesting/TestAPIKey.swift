import Testing

extension TestServer {
    /// A new API key.
    func apiKey(_ scope: String = "write", name: String = "shop") async throws -> String {
        let body = #"{"name":"\#(name)","scope":"\#(scope)"}"#
        let answer = try await connectAdmin().call("POST", "/admin/apikeys", body: body)
        return try #require(answer.object["key"] as? String)
    }
}
