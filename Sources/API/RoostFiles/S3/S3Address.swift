internal import Foundation
internal import RoostHTTPServer
internal import RoostNode

/// The parts of the URL to which the requests for a bucket go, and the bucket's region.
struct S3Address: Sendable, Equatable {
    static let endpointRule = "must be an address such as https://s3.example or https://example.com/storage/s3"

    let scheme: String
    /// The host name, followed by the port if there is one.
    let host: String
    /// The bucket's path, without a final slash. It is empty if the host alone identifies the bucket.
    let path: String
    let region: String

    /// Values that are empty in `settings` come from `environment`, or else from AWS's defaults.
    init(_ settings: S3Config, _ environment: AWSEnvironment) throws(S3Failure) {
        // Settings with an endpoint and keys are complete, so the environment is ignored. Its variables may be meant
        // for the bucket of the backups.
        let environment = settings.endpoint.isEmpty || settings.accessKey.isEmpty ? environment : AWSEnvironment([:])
        let region = settings.region.isEmpty ? environment.region : settings.region
        let text = settings.endpoint.isEmpty ? environment.endpoint(of: "s3", in: region) : settings.endpoint
        guard let endpoint = Self.parts(of: text) else {
            throw S3Failure(
                .setup, "check the region, AWS_ENDPOINT_URL_S3 and AWS_ENDPOINT_URL: the endpoint \(Self.endpointRule)")
        }
        guard endpoint.path != "/\(settings.bucket)" else {
            throw S3Failure(.setup, "the endpoint ends with the bucket's name: leave that out, since it is added")
        }
        scheme = endpoint.scheme
        host = settings.bucketInHost ? "\(settings.bucket).\(endpoint.host)" : endpoint.host
        path = endpoint.path + (settings.bucketInHost ? "" : "/\(settings.bucket)")
        self.region = region ?? Self.region(inHost: endpoint.host) ?? AWSEnvironment.standardRegion
        if settings.bucketInHost, HostName(header: host) == nil || endpoint.host.wholeMatch(of: /[0-9.:]+/) != nil {
            throw S3Failure(.setup, "\(host) is not a host name, so the bucket cannot be named in the host")
        }
    }

    static func parts(of endpoint: String) -> (scheme: String, host: String, path: String)? {
        guard let match = endpoint.wholeMatch(of: /(https?):\/\/([^\/]+)((?:\/[A-Za-z0-9._~-]+)*)\/?/),
            HostName(header: match.2.lowercased()) != nil
        else { return nil }
        return (String(match.1), match.2.lowercased(), String(match.3))
    }

    private static func region(inHost host: String) -> String? {
        host.firstMatch(of: /[.-]([a-z]{2}(?:-[a-z]+)+-[0-9]+)\.(?:vpce\.)?amazonaws\.com/).map { String($0.1) }
    }
}

/// The environment variables that AWS's own tools read. An empty variable counts as unset.
struct AWSEnvironment: Sendable {
    static let standardRegion = "us-east-1"

    private let variables: [String: String]

    init(_ variables: [String: String]) { self.variables = variables }

    subscript(name: String) -> String? {
        let value = variables[name]?.trimmingCharacters(in: .whitespacesAndNewlines)
        return value == "" ? nil : value
    }

    var region: String? { self["AWS_REGION"] ?? self["AWS_DEFAULT_REGION"] }

    func endpoint(of service: String, in region: String?) -> String {
        let region = region ?? Self.standardRegion
        let domain = region.hasPrefix("cn-") ? "amazonaws.com.cn" : "amazonaws.com"
        return self["AWS_ENDPOINT_URL_\(service.uppercased())"] ?? self["AWS_ENDPOINT_URL"]
            ?? "https://\(service).\(region).\(domain)"
    }
}
