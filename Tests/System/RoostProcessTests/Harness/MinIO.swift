import Foundation
import Testing

@testable import RoostCLI
@testable import RoostLab

/// A real S3 server on loopback, with the bucket `chat`. The tests look at it through curl.
struct MinIO {
    static let region = "eu-test-1"
    private static let (user, password) = ("roost", "roost-secret")

    let endpoint: String
    private let directory: String

    static func run(_ body: (MinIO) async throws -> Void) async throws {
        let (port, directory) = (try FreePorts.take(1)[0], NSTemporaryDirectory() + "roost-s3-\(newID())")
        try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(atPath: directory) }
        let server = try ChildProcess(
            "env",
            [
                "HOME=\(directory)", "MINIO_ROOT_USER=\(user)", "MINIO_ROOT_PASSWORD=\(password)", "MINIO_UPDATE=off",
                "MINIO_BROWSER=off", "MINIO_SITE_REGION=\(region)", "minio", "server", "--address", "127.0.0.1:\(port)",
                "--certs-dir", directory + "/certs", directory + "/data",
            ], log: directory + "/log")
        defer { ChildProcess.killAndWait([server]) }
        try await eventually("MinIO is ready: \(server.errors)", within: .seconds(30)) {
            (try? await HTTP.call(port: port, "GET", "/minio/health/cluster"))?.status == 200
        }
        let minio = MinIO(endpoint: "http://127.0.0.1:\(port)", directory: directory)
        try await eventually("the bucket is made", within: .seconds(30)) {
            _ = try await minio.call("/chat", "-X", "PUT")
            return try await minio.call("/chat").contains("ListBucketResult")
        }
        try await body(minio)
    }

    /// Returns the body of the answer.
    @discardableResult
    func call(_ target: String, _ options: String..., service: String = "s3") async throws -> String {
        let payload = service == "s3" ? ["-H", "x-amz-content-sha256: UNSIGNED-PAYLOAD"] : []
        let signing = ["--user", "\(Self.user):\(Self.password)", "--aws-sigv4", "aws:amz:\(Self.region):\(service)"]
        let curl = try ChildProcess(
            "curl", ["-sS", "--noproxy", "*", endpoint + target] + signing + payload + options,
            log: "\(directory)/curl-\(newID())")
        try #require(try await curl.exited() == .code(0), "\(curl.errors)")
        return curl.output
    }

    /// From its STS.
    /// - Parameter actions: all that the keys may do, if not everything.
    func temporaryKeys(allowing actions: [String] = ["*"]) async throws -> (id: String, secret: String, token: String) {
        let policy = """
            Policy={"Version":"2012-10-17","Statement":[{"Effect":"Allow","Resource":["arn:aws:s3:::*"],\
            "Action":\(actions.map { "s3:" + $0 })}]}
            """
        var answer = ""
        try await eventually("STS gives keys: \(answer)") {
            answer = try await call(
                "/", "-d", "Action=AssumeRole&Version=2011-06-15", "--data-urlencode", policy, service: "sts")
            return answer.contains("<SessionToken>")
        }
        func value(_ name: String) throws -> String {
            String(answer[try #require(answer.range(of: "<\(name)>")).upperBound...].prefix { $0 != "<" })
        }
        return (try value("AccessKeyId"), try value("SecretAccessKey"), try value("SessionToken"))
    }
}
