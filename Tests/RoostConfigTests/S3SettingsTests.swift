import RoostConfig
import RoostNode
import RoostOperations
import Testing

@Suite struct S3SettingsTests {
    private func parse(_ members: String) throws -> S3Config {
        let nodes = (1...3).map { ConfigFileTests.node($0) }.joined(separator: ",")
        let text = ConfigFileTests.file(nodes, #","files":{"s3":{"bucket":"chat"\#(members)}}"#)
        return try #require(
            ConfigFile.parse(Array(text.utf8), name: "cluster.json", directory: "/etc/roost").features.files.s3)
    }

    @Test func onlyTheBucketIsRequired() throws {
        #expect(
            try parse("") == .init(endpoint: "", bucket: "chat", prefix: "", region: "", accessKey: "", secretKey: ""))
        let all = try parse(
            #","endpoint":"https://a.example/s3","bucket_in_host":true,"#
                + #""access_key":"a","secret_key":"b","session_token":"c""#
        )
        #expect(all.endpoint == "https://a.example/s3" && all.bucketInHost && all.sessionToken == "c")
    }

    @Test(arguments: [
        (#","access_key":"a""#, "files.s3.secret_key"), (#","session_token":"c""#, "files.s3.access_key"),
        (#","access_key":"","secret_key":"""#, "files.s3.access_key"),
        (#","endpoint":"a.example""#, "files.s3.endpoint"),
        (#","endpoint":"http://127.0.0.1:9000","bucket_in_host":true"#, "not a host name"),
    ])
    func refuses(_ members: String, _ words: String) {
        let error = #expect(throws: ConfigError.self) { try parse(members) }
        #expect(error?.description.contains(words) == true)
    }
}
