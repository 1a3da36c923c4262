import RoostNode
import Testing

@testable import RoostBackup
@testable import RoostSystem

/// What commands take for a directory or a bucket.
@Suite struct PlaceTests {
    @Test(arguments: [
        ("user@host:/backups", "another machine"), ("host:/path", "./host:/path"), ("host:", "another machine"),
        ("remote:bucket/a", "another machine"), ("[::1]:/a", "another machine"), ("10.0.0.5:22/a", "another machine"),
        ("user@host/a", "another machine"), ("//no-such-server/share", "another machine"),
        ("sftp://host/a", "mount it"), ("file:///a", "without file://"), ("gs://a", "AWS_ENDPOINT_URL_S3"),
        ("https://s3.example/a", "AWS_ENDPOINT_URL_S3"), ("a.s3.amazonaws.com/b", "AWS_ENDPOINT_URL_S3"),
        ("s3:/x", "s3://bucket"), ("S3://x", "s3://bucket"), ("s3", "s3://bucket"), ("s3//x", "s3://bucket"),
        (" s3://x", "s3://bucket"), ("arn:aws:s3:::x", "s3://bucket"), ("s3://", "bucket is missing"),
        ("s3:///x", "bucket is missing"), ("s3://$BUCKET/x", "use letters"), ("/mnt/s3://x", "a URL inside"),
        ("~", "not expanded"), ("~/a", "./~/a"), ("~ada/a", "not expanded"), ("$DIR/a", "./$DIR/a"),
        ("/a/${HOST}/b", "/a/./${HOST}/b"), ("./a/$(date)", "not expanded"), ("%TEMP%/a", "not expanded"),
        ("C:\\a", "Windows"), ("C:/a", "Windows"), ("\\\\host\\share", "Windows"), ("", "empty"), (" ", "empty"),
        ("-", "standard input"),
    ])
    func refusesWhatWasMeantAsSomethingElse(_ place: String, _ words: String) {
        let error = #expect(throws: NodeRunError.self) { try BackupStore(place, for: "--from") }
        #expect(error?.exitCode == 64 && error?.message.hasPrefix("--from ") == true)
        #expect(error?.message.contains(words) == true)
    }

    @Test(arguments: [
        "backups", ".", "../a", "/var/backups/roost/2026-12/", "//tmp/a", "my backups", "s3-copy", "s3/a", "/mnt/a:b",
        "/mnt/share$/a", "a~", "2026-12-01T03:17:00+01:00", "at-2026-12-01_03:17/a", "./user@host:/backups", "./~/a",
        "./$DIR/a", "/a/./${HOST}/b", "./s3", "./C:\\a",
    ])
    func takesALocalPath(_ place: String) throws {
        #expect(try BackupPlace.bucket(at: place, for: "--to") == nil)
    }

    @Test func takesABucket() throws {
        let settings = try #require(try BackupPlace.bucket(at: "s3://chat/a/b/", for: "--to"))
        #expect(settings.bucket == "chat" && settings.prefix == "a/b/")
    }

    @Test(arguments: ["sftp://ada:hunter2@host/a", "s3://id:hunter2/x@chat", "https://host/a?sig=hunter2"])
    func repeatsNoSecret(_ place: String) {
        let error = #expect(throws: NodeRunError.self) { try BackupStore(place) }
        #expect(error?.message.contains("hunter2") == false)
    }

    /// Other options than those for backups expand it themselves.
    @Test func theHomeDirectoryIsLocal() {
        #expect(throws: Never.self) { try LocalPath.check("~/ca", for: "--ca") }
        #expect(throws: NodeRunError.self) { try LocalPath.check("~ada/ca", for: "--ca") }
    }
}
