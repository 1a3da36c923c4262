internal import Foundation
internal import NIOCore
internal import NIOHTTP1
internal import RoostAPI
internal import RoostConfig
internal import RoostHTTPClient
internal import RoostNode
internal import RoostProtocol

/// Posts messages to Firebase Cloud Messaging (HTTP v1).
struct FCMClient {
    private static let checkAccount =
        "Check the clock, and that the key in push.fcm.service_account_file is not deleted and may send messages."
    private static let checkURL = "Check that the node reaches Google, and push.fcm.url if you have set it."

    let account: FCMAccount
    private let url: String
    private let outbound: any OutboundHTTP

    init(_ config: PushConfig.FCM, outbound: any OutboundHTTP) throws(ConfigError) {
        account = try FCMAccount(file: config.accountFile, outbound: outbound)
        url = (config.url ?? "https://fcm.googleapis.com") + "/v1/projects/\(account.project)/messages:send"
        self.outbound = outbound
    }

    /// Sends a message. Retries once if a new access token may help.
    /// - Parameter now: the current time, in seconds since 1970.
    func send(_ body: ByteBuffer, now: Int) async -> Push.Report {
        do {
            let authorization = try await account.authorization(now: now)
            var response = try await post(body, authorization)
            if response.status == 401, Self.error(in: response).code == nil,
                await account.replace(authorization, now: now)
            {
                response = try await post(body, account.authorization(now: now))
            }
            return Self.report(response, now: now)
        } catch let refusal as FCMAccount.Refusal {
            return .failure(of: "FCM", "FCM: \(refusal.text)", advice: "").blaming(Self.checkAccount).pacedForGoogle()
        } catch {
            return .failure(of: "FCM", "FCM: \(error)", advice: Self.checkURL).pacedForGoogle()
        }
    }

    private func post(_ body: ByteBuffer, _ authorization: String) async throws -> OutboundResponse {
        let headers: HTTPHeaders = ["authorization": authorization, "content-type": "application/json"]
        return try await outbound.send(
            OutboundRequest(method: .POST, url: url, headers: headers, body: body, allowPrivate: true))
    }

    // MARK: Responses

    private static func error(in response: OutboundResponse)
        -> (code: String?, status: String?, message: String, isAboutToken: Bool)
    {
        let error: JSONBody? = (try? JSONBody(response.body))?["error"]
        let details: [JSONBody] = error?["details"] ?? []
        let own = details.first { ($0["@type"] as String?)?.hasSuffix("FcmError") == true }
        let fields: [String] = details.flatMap { $0["fieldViolations"] as [JSONBody]? ?? [] }.compactMap { $0["field"] }
        let message: String = error?["message"] ?? ""
        let isAboutToken =
            fields.isEmpty
            ? message.contains("not a valid FCM registration token")
            : fields.allSatisfy { $0 == "message.token" || $0 == "message.fid" }
        return (own?["errorCode"], error?["status"], message, isAboutToken)
    }

    static func report(_ response: OutboundResponse, now: Int) -> Push.Report {
        if response.isSuccess { return Push.Report(.sent, service: "FCM") }
        let error = error(in: response)
        let said = [error.code ?? error.status ?? "", error.message].filter { !$0.isEmpty }.joined(separator: ": ")
        let text = ByteBuffer(string: "FCM answered \(response.status) \(said.trimmingCharacters(in: ["."]))")
            .printable()
        func report(_ outcome: Push.Outcome, of service: String = "FCM") -> Push.Report {
            Push.Report(outcome, text, service: service).pacedForGoogle()
        }
        let asked = response.headers.retryAfterSeconds(now: now)
        let later = Push.Outcome.failed(retryAfterSeconds: asked)
        switch (response.status, error.code) {
        // Only this error code ends a subscription with a 404. A 404 without the code means that the URL or the project
        // is wrong.
        case (_, "UNREGISTERED"): return report(.rejected)
        case (_, "SENDER_ID_MISMATCH"):
            return report(later).blaming("Use a service account of the Firebase project that the app is built with.")
        case (_, "THIRD_PARTY_AUTH_ERROR"), (_, "APNS_AUTH_ERROR"):
            // The failure is reported under a separate service name. Otherwise, each successful push to Android would
            // clear the operator's alert.
            return report(later, of: "FCM to iOS and browsers")
                .blaming("Check the APNs key and the Web Push certificate in the Firebase console.")
        case (400, _) where error.status != nil || error.code != nil:
            return report(error.isAboutToken ? .rejected : .dropped)
        case (413, _): return report(.dropped)
        case (401, _), (403, _): return report(later).blaming(checkAccount)
        case (429, _): return report(.failed(retryAfterSeconds: max(Push.Report.throttledSeconds, asked ?? 0)))
        case (500..., _): return report(later)
        default: return report(later).blaming(checkURL)
        }
    }
}
